// Fails the build if japicmp found a breaking change that the first section of CHANGELOG.md does not list.
// japicmp runs this script for each module with public packages, and passes the compared classes as jApiClasses.
import japicmp.model.JApiChangeStatus

def changelog = new File(System.getProperty('maven.multiModuleProjectDirectory'), 'CHANGELOG.md').getText('UTF-8')
def section = changelog.split(/(?m)^## /)[1]
def isBreak = { !it.binaryCompatible || !it.sourceCompatible }

def breaks = new TreeSet<String>()
for (type in jApiClasses.findAll(isBreak)) {
    def name = type.fullyQualifiedName.tokenize('.').last().replace('$', '.')
    def members = type.changeStatus == JApiChangeStatus.REMOVED ? [] : (type.methods + type.fields).findAll(isBreak)
    breaks.addAll(members.collect { name + '.' + it.name })
    def declaration = type.compatibilityChanges + type.constructors + type.interfaces + type.superclass
    if (members.isEmpty() || declaration.any(isBreak)) {
        breaks.add(name)
    }
}

def unnamed = breaks.findAll { !section.contains('`' + it + '`') && !section.contains('`' + it + '(') }
if (unnamed) {
    throw new IllegalStateException('These changes break users of the last release: `' + unnamed.join('`, `') +
            '`. Undo them, or name them in the first section of CHANGELOG.md.')
}
return jApiClasses

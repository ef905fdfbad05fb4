// Fails the build if japicmp found a breaking change that the upgrade steps in CHANGELOG.md do not name.
// japicmp runs this script for each module with public packages, and passes the compared classes as jApiClasses.
import japicmp.model.JApiChangeStatus
import java.lang.reflect.Modifier

def changelog = new File(System.getProperty('maven.multiModuleProjectDirectory'), 'CHANGELOG.md').getText('UTF-8')
// Only the steps from the last release count, and not a mention among the features or under a later heading.
def steps = changelog.split(/(?m)^## /)[1].split(/(?m)^#+ /).find { it.startsWith('Upgrade steps') } ?: ''
def isBreak = { !it.binaryCompatible || !it.sourceCompatible }
// japicmp also reports the members that are visible only in their package, and the member types of such types.
def isVisible = {
    def access = it.accessModifier.oldModifier.orElse(it.accessModifier.newModifier.orElse(null))
    !(access?.name() in ['PRIVATE', 'PACKAGE_PROTECTED'])
}
def isHidden = {
    def outer = it.oldClass.orElse(null)?.declaringClass
    outer != null && !Modifier.isPublic(outer.modifiers) && !Modifier.isProtected(outer.modifiers)
}

def breaks = new TreeSet<String>()
for (type in jApiClasses.findAll { isBreak(it) && !isHidden(it) }) {
    def name = type.fullyQualifiedName.tokenize('.').last().replace('$', '.')
    def members = type.changeStatus == JApiChangeStatus.REMOVED ? [] : (type.methods + type.fields).findAll(isBreak)
    def constructors = type.constructors.findAll(isBreak)
    breaks.addAll(members.findAll(isVisible).collect { name + '.' + it.name })
    def declaration = type.compatibilityChanges + constructors.findAll(isVisible) + type.interfaces + type.superclass
    if ((members + constructors).isEmpty() || declaration.any(isBreak)) {
        breaks.add(name)
    }
}

def unnamed = breaks.findAll { !steps.contains('`' + it + '`') && !steps.contains('`' + it + '(') }
if (unnamed) {
    throw new IllegalStateException('These changes break users of the last release: `' + unnamed.join('`, `') +
            '`. Undo them, or name them under "### Upgrade steps" in the first section of CHANGELOG.md.')
}
return jApiClasses

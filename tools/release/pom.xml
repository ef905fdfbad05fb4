<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <!-- The parent of the root project and of the BOM. It must not manage dependencies, or the BOM would pass them on. -->
  <groupId>dev.baton</groupId>
  <artifactId>baton-release-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Baton Release Parent</name>
  <description>What each published POM says about the project, and the profile that publishes it</description>
  <url>${baton.repository.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <id>baton</id>
      <name>The Baton project</name>
      <url>${baton.repository.url}</url>
      <organization>The Baton project</organization>
      <organizationUrl>${baton.repository.url}</organizationUrl>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false" child.scm.developerConnection.inherit.append.path="false"
       child.scm.url.inherit.append.path="false">
    <connection>scm:git:${baton.repository.url}.git</connection>
    <developerConnection>scm:git:${baton.repository.url}.git</developerConnection>
    <url>${baton.repository.url}</url>
    <tag>v${project.version}</tag>
  </scm>

  <properties>
    <!-- The public URL of this repository, such as https://example.org/owner/baton. Required for a release. -->
    <baton.repository.url></baton.repository.url>
    <!-- A module that is not published sets this to true. -->
    <maven.deploy.skip>false</maven.deploy.skip>
    <!-- When the published POM is written: "mvn package" does not need it, and the verify phase signs it. -->
    <baton.pom.phase>post-integration-test</baton.pom.phase>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <!-- This entry lets "spotless:apply" run on all modules. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <!-- Published POMs are self-contained: they have no parent, properties or test dependencies. That includes
             those of "mvn install", so that a snapshot brings the same libraries as a release. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>1.10.2</version>
          <executions>
            <execution>
              <id>published-pom</id>
              <phase>${baton.pom.phase}</phase>
              <goals>
                <goal>flatten</goal>
              </goals>
              <configuration>
                <skip>${maven.deploy.skip}</skip>
                <flattenMode>ossrh</flattenMode>
                <outputDirectory>${project.build.directory}</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- Checks, signs and stages each POM with its files. The root project adds what only jars need. See .ci/release. -->
    <profile>
      <id>release</id>
      <properties>
        <maven.install.skip>true</maven.install.skip>
        <baton.staging.directory>${maven.multiModuleProjectDirectory}/target/staging</baton.staging.directory>
        <altDeploymentRepository>staging::file:${baton.staging.directory}</altDeploymentRepository>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <dependencies>
              <dependency>
                <groupId>org.kordamp.maven</groupId>
                <artifactId>pomchecker-enforcer-rules</artifactId>
                <version>1.15.0</version>
              </dependency>
            </dependencies>
            <executions>
              <execution>
                <id>maven-central</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <failFast>true</failFast>
                  <rules>
                    <requireProperty>
                      <property>baton.repository.url</property>
                      <message>Set baton.repository.url in tools/release/pom.xml to the address of the repository.</message>
                      <regex>https://\S+[^/]</regex>
                      <regexMessage>Set baton.repository.url in tools/release/pom.xml to the address of the repository. It begins with https:// and has no slash at its end.</regexMessage>
                    </requireProperty>
                    <requireReleaseVersion>
                      <message>A release takes its version from a tag. Run .ci/release.</message>
                    </requireReleaseVersion>
                    <requireReleaseDeps/>
                    <checkMavenCentral>
                      <release>true</release>
                      <strict>true</strict>
                    </checkMavenCentral>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- Reads the key from the environment variables MAVEN_GPG_KEY and MAVEN_GPG_PASSPHRASE. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <id>signatures</id>
                <goals>
                  <goal>sign</goal>
                </goals>
                <configuration>
                  <signer>bc</signer>
                  <skip>${maven.deploy.skip}</skip>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- Not deployed: no published POM refers to this one. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-deploy-plugin</artifactId>
            <inherited>false</inherited>
            <configuration>
              <skip>true</skip>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

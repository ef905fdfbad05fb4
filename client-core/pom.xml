<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.baton</groupId>
    <artifactId>baton-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>baton-client</artifactId>

  <name>Baton Client</name>
  <description>Asynchronous client for ZooKeeper-protocol ensembles</description>

  <properties>
    <baton.module.name>dev.baton.client</baton.module.name>
    <baton.japicmp.phase>verify</baton.japicmp.phase>
    <!-- All clients share an event loop, so more concurrent tests would stall those with short timeouts. -->
    <baton.test.threads>4</baton.test.threads>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-wire</artifactId>
    </dependency>
    <!-- Netty is relocated into the jar, and optional so that users do not get it as well. Before the jar is packaged,
         as in "mvn test" or an IDE, other modules get Netty through the server. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-common</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Only for NearCache. Its mere presence would replace Spring Boot's default cache manager. -->
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId>
      <artifactId>caffeine</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Without this, a second build would shade the jar that the first one has shaded. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <!-- The shade plugin does not rewrite text files, so this relocates Netty's metadata for native images. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>relocate-native-image-metadata</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="metadata"
                          location="${project.build.outputDirectory}/META-INF/native-image/dev.baton.shaded"/>
                <delete dir="${metadata}"/>
                <unzip dest="${metadata}">
                  <restrict>
                    <path refid="maven.compile.classpath"/>
                    <name regex="netty-[\w.-]+\.jar$"/>
                  </restrict>
                  <!-- The generated files list Netty's handlers, almost none of which are bundled. -->
                  <patternset includes="META-INF/native-image/io.netty/*/*.*"/>
                  <cutdirsmapper dirs="3"/>
                </unzip>
                <replace dir="${metadata}" token="io.netty." value="dev.baton.shaded.io.netty." encoding="UTF-8"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>relocate-netty</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <artifactSet>
                <includes>
                  <include>io.netty:*</include>
                </includes>
              </artifactSet>
              <minimizeJar>true</minimizeJar>
              <filters combine.self="override">
                <filter>
                  <artifact>io.netty:*</artifact>
                  <excludes>
                    <!-- Each jar's pom.properties remains, from which vulnerability scanners read the version. -->
                    <exclude>%regex[META-INF/(?!maven/.*/pom[.]properties).*]</exclude>
                  </excludes>
                </filter>
                <!-- No class refers to these substitutions, but native images need them. They are relocated together
                     with the names of their targets, so they do not clash with those of the application's Netty. -->
                <filter>
                  <artifact>io.netty:netty-common</artifact>
                  <excludeDefaults>false</excludeDefaults>
                  <includes>
                    <include>io/netty/util/internal/svm/**</include>
                    <include>io/netty/util/NetUtilSubstitutions*</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>dev.baton:baton-client</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>dev.baton.shaded.io.netty</shadedPattern>
                </relocation>
                <!-- In a user's fat jar, the original paths would hide the version of the application's own Netty. -->
                <relocation>
                  <rawString>true</rawString>
                  <pattern>^META-INF/maven/(io.netty|org.jctools)/</pattern>
                  <shadedPattern>META-INF/maven/$1/in-baton-client/</shadedPattern>
                </relocation>
              </relocations>
              <transformers combine.self="override">
                <!-- The compiler's descriptor lists no packages, so the relocated ones become part of the module. -->
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>module-info.class</resource>
                  <file>${project.build.outputDirectory}/module-info.class</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/THIRD-PARTY</resource>
                  <file>${maven.multiModuleProjectDirectory}/THIRD-PARTY</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <properties>
            <configurationParameters>${baton.test.concurrent}</configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>allowed-dependencies</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>This module is published; whatever it depends on, its users get. Only the listed artifacts are allowed.</message>
                  <excludes>
                    <exclude>*</exclude>
                  </excludes>
                  <includes>
                    <include>*:*:*:*:test</include>
                    <include>dev.baton:baton-wire</include>
                    <include>org.slf4j:slf4j-api</include>
                    <include>org.jspecify:jspecify</include>
                    <include>com.google.errorprone:error_prone_annotations:*:*:provided</include>
                    <!-- These are optional, so users do not get them. -->
                    <include>io.netty:*</include>
                    <include>com.github.ben-manes.caffeine:caffeine</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

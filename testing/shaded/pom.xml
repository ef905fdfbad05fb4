<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.baton</groupId>
    <artifactId>baton-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>baton-testing</artifactId>

  <name>Baton Testing</name>
  <description>Servers for tests and development: embedded, through a JUnit extension, and in containers</description>

  <properties>
    <baton.module.name>dev.baton.testing</baton.module.name>
    <baton.japicmp.phase>verify</baton.japicmp.phase>
    <!-- This module has no sources of its own. It publishes those of the two modules that it bundles. -->
    <baton.kit.sources>${project.basedir}/../src/main/java</baton.kit.sources>
    <baton.server.sources>${project.basedir}/../../reference-server/src/main/java</baton.server.sources>
  </properties>

  <dependencies>
    <!-- These are bundled in the jar. They are optional so that users do not get a second copy of them or of their
         Netty and Commons IO. -->
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-testing-plain</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-server</artifactId>
      <optional>true</optional>
    </dependency>

    <!-- The other dependencies of those two. -->
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-server-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>

    <!-- Javadoc and the API check need the types that the kit extends. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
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
                  <include>dev.baton:baton-testing-plain</include>
                  <include>dev.baton:baton-server</include>
                  <include>io.netty:*</include>
                  <include>commons-io:commons-io</include>
                </includes>
                <excludes>
                  <exclude>io.netty:netty-codec-compression</exclude>
                  <!-- Without epoll the server uses NIO, as it does on macOS and Windows. -->
                  <exclude>io.netty:netty-transport-*-epoll</exclude>
                </excludes>
              </artifactSet>
              <filters combine.self="override">
                <filter>
                  <artifact>io.netty:*</artifact>
                  <includes>
                    <include>io/netty/**</include>
                    <!-- Vulnerability scanners read the version from these. -->
                    <include>META-INF/maven/**/pom.properties</include>
                  </includes>
                  <excludes>
                    <exclude>io/netty/handler/codec/http/cors/**</exclude>
                    <exclude>io/netty/handler/codec/http/multipart/**</exclude>
                    <exclude>io/netty/handler/codec/http/websocketx/**</exclude>
                    <exclude>io/netty/handler/codec/rtsp/**</exclude>
                    <exclude>io/netty/handler/codec/spdy/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>commons-io:commons-io</artifact>
                  <includes>
                    <include>org/apache/commons/io/**</include>
                    <include>META-INF/NOTICE.txt</include>
                    <include>META-INF/maven/**/pom.properties</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>dev.baton:baton-server</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/LICENSE</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>dev.baton:baton-testing-plain</artifact>
                  <excludes>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/LICENSE</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>dev.baton.testing.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.apache.commons.io</pattern>
                  <shadedPattern>dev.baton.testing.shaded.org.apache.commons.io</shadedPattern>
                </relocation>
                <!-- As in the client's jar. -->
                <relocation>
                  <rawString>true</rawString>
                  <pattern>^META-INF/maven/(io.netty|org.jctools|commons-io)/</pattern>
                  <shadedPattern>META-INF/maven/$1/in-baton-testing/</shadedPattern>
                </relocation>
              </relocations>
              <!-- A library must not ship the logging configuration of the runnable jars. -->
              <transformers combine.self="override">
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
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <configuration>
              <skipSource>true</skipSource>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Adding the directories as source roots instead would make an IDE see each class in two modules. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="jar" location="${project.build.directory}/${project.build.finalName}-sources.jar"/>
                <zip destfile="${jar}" modificationtime="${project.build.outputTimestamp}">
                  <fileset dir="${baton.kit.sources}"/>
                  <fileset dir="${baton.server.sources}" excludes="module-info.java"/>
                  <fileset dir="${project.build.outputDirectory}"/>
                </zip>
                <attachartifact file="${jar}" classifier="sources" type="jar"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <sourcepath>${baton.kit.sources}${path.separator}${baton.server.sources}</sourcepath>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>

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

  <artifactId>baton-testing-shaded</artifactId>

  <name>Baton Testing, Shaded</name>
  <description>The test kit and the server with a relocated Netty, for applications that use Netty 4.1</description>

  <properties>
    <baton.module.name>dev.baton.testing</baton.module.name>
  </properties>

  <dependencies>
    <!-- These are bundled in the jar. They are optional so that users do not get a second copy of them or of their
         Netty. -->
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-testing</artifactId>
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
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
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
                  <include>dev.baton:baton-testing</include>
                  <include>dev.baton:baton-server</include>
                  <include>io.netty:*</include>
                </includes>
                <excludes>
                  <exclude>io.netty:netty-codec-compression</exclude>
                  <!-- Without its native library the server uses NIO, as it does on macOS and Windows. -->
                  <exclude>io.netty:netty-transport-native-epoll</exclude>
                </excludes>
              </artifactSet>
              <filters combine.self="override">
                <filter>
                  <artifact>io.netty:*</artifact>
                  <includes>
                    <include>io/netty/**</include>
                  </includes>
                  <excludes>
                    <exclude>io/netty/handler/codec/http/cors/**</exclude>
                    <exclude>io/netty/handler/codec/http/multipart/**</exclude>
                    <exclude>io/netty/handler/codec/http/websocketx/**</exclude>
                    <exclude>io/netty/handler/codec/rtsp/**</exclude>
                    <exclude>io/netty/handler/codec/spdy/**</exclude>
                    <!-- Substitutions for native images, which would clash with those of the application's Netty. -->
                    <exclude>io/netty/util/internal/svm/**</exclude>
                  </excludes>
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
                  <artifact>dev.baton:baton-testing</artifact>
                  <excludes>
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
    </plugins>
  </build>
</project>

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

  <artifactId>baton-spring-boot-starter</artifactId>

  <name>Baton Spring Boot Starter</name>
  <description>Baton starter for Spring Boot 4</description>

  <properties>
    <baton.module.name>dev.baton.spring.starter</baton.module.name>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- First, because the next one declares Spring Boot 3, and Maven takes the first of two equally near versions. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-spring-boot</artifactId>
    </dependency>
    <!-- Present in applications with Actuator. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Spring Boot's Health class has these annotations, and javac warns if it cannot find them. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>

    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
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
                  <message>Applications get all dependencies of this module. Only the listed artifacts are allowed.</message>
                  <excludes>
                    <exclude>*</exclude>
                  </excludes>
                  <includes>
                    <include>*:*:*:*:test</include>
                    <!-- The test server's. Netty's BOM widens its scope in this build, but not for users. -->
                    <include>io.netty:*:*:*:runtime</include>
                    <include>*:*:*:*:provided</include>
                    <include>dev.baton:baton-spring-boot</include>
                    <include>dev.baton:baton-client</include>
                    <include>dev.baton:baton-recipes</include>
                    <include>dev.baton:baton-client-bindings</include>
                    <include>dev.baton:baton-wire</include>
                    <include>com.fasterxml.jackson.core:jackson-core</include>
                    <include>org.slf4j:*</include>
                    <include>org.jspecify:jspecify</include>
                    <!-- spring-boot-starter and its dependencies -->
                    <include>org.springframework:*</include>
                    <include>org.springframework.boot:*</include>
                    <include>io.micrometer:*</include>
                    <include>commons-logging:commons-logging</include>
                    <include>ch.qos.logback:*</include>
                    <include>org.apache.logging.log4j:*</include>
                    <include>jakarta.annotation:jakarta.annotation-api</include>
                    <include>org.yaml:snakeyaml</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- With -Dmaven.test.skip, as in a release, no test jar is built, and plugins that resolve the test scope would fail. -->
    <profile>
      <id>test-harness</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.baton</groupId>
          <artifactId>baton-spring-boot</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

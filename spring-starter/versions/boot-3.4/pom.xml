<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.baton</groupId>
    <artifactId>baton-spring-versions</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>baton-spring-versions-boot-3.4</artifactId>

  <name>Baton Spring Versions: Spring Boot 3.4</name>

  <properties>
    <!-- The oldest supported releases, because Spring also adds methods in patch releases.
         Before 3.4.4, Spring cannot read the class files of Java 25. -->
    <spring-boot.version>3.4.4</spring-boot.version>
    <spring-cloud.version>2024.0.0</spring-cloud.version>
    <baton.starter>baton-spring-boot3-starter</baton.starter>
  </properties>

  <!-- Mockito cannot run on Java 25 with the Byte Buddy of Spring Boot 3.4. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>net.bytebuddy</groupId>
        <artifactId>byte-buddy</artifactId>
        <version>1.18.18</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Those annotations are new in Spring Boot 3.5. SslPropertiesTest covers the alternative. -->
          <testExcludes>
            <testExclude>**/SslAnnotationsTest.java</testExclude>
          </testExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

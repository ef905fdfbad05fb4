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

  <artifactId>baton-sample-testing</artifactId>

  <name>Baton Sample: Testing</name>
  <description>A service with a split-brain bug, a test that finds it, and the corrected service; not published</description>

  <properties>
    <skipITs>true</skipITs>
    <maven.deploy.skip>true</maven.deploy.skip>
    <baton.module.name>dev.baton.samples.testing</baton.module.name>
    <!-- The oldest version that baton-testing supports: that of Spring Boot 3.4. The other modules use JUnit 6. -->
    <junit.version>5.11.3</junit.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-recipes</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- In your project, use baton-testing. That is the same kit once this build has packaged it. JUnit, AssertJ and
         Awaitility come from the parent POM here. -->
    <dependency>
      <groupId>dev.baton</groupId>
      <artifactId>baton-testing-plain</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.mockito</groupId>
      <artifactId>mockito-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For servers in containers. -->
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>full</id>
      <activation>
        <property>
          <name>baton.full</name>
        </property>
      </activation>
      <properties>
        <skipITs>false</skipITs>
      </properties>
      <dependencies>
        <!-- Records the containers that the tests start, for .ci/remove-leftovers. -->
        <dependency>
          <groupId>dev.baton</groupId>
          <artifactId>baton-testing-plain</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <build>
    <plugins>
      <!-- Surefire runs the tests on embedded servers. With -Dbaton.full=true, Failsafe runs them again, on servers in containers. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <includes>
            <include>**/PriceServiceTest.java</include>
          </includes>
          <systemPropertyVariables>
            <baton.test.backend>containers</baton.test.backend>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>readers</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <modules>
    <module>first-lock</module>
    <module>write-tests</module>
  </modules>
</project>

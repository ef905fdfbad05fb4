<?xml version="1.0" encoding="UTF-8"?>
<!-- Turns a module's flattened POM into the one that "mvn install" and a release publish.

     The POMs in this repository name the newest version of each library, which the tests and the runnable jars use.
     Gradle would impose those versions on applications, because it takes the highest one that any POM names. Published
     POMs therefore declare the versions below, which Dependabot does not see. See docs/decisions/dependencies.md. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform"
                xmlns="http://maven.apache.org/POM/4.0.0" xmlns:m="http://maven.apache.org/POM/4.0.0"
                exclude-result-prefixes="m">
  <xsl:output indent="yes"/>
  <xsl:strip-space elements="*"/>

  <!-- The oldest Spring Boot of each starter. -->
  <xsl:variable name="spring-boot3">3.4.4</xsl:variable>
  <xsl:variable name="spring-boot4">4.0.0</xsl:variable>
  <!-- What the older of the two has. Take a newer patch release only to avoid a known vulnerability. -->
  <xsl:variable name="jackson">2.18.1</xsl:variable>
  <xsl:variable name="jspecify">1.0.0</xsl:variable>
  <xsl:variable name="slf4j2">2.0.16</xsl:variable>
  <xsl:variable name="slf4j1">1.7.36</xsl:variable>

  <xsl:template match="@* | node()">
    <xsl:copy>
      <xsl:apply-templates select="@* | node()"/>
    </xsl:copy>
  </xsl:template>

  <!-- Users do not get these dependencies, and some of them are bundled or unpublished. -->
  <xsl:template match="m:dependency[m:optional = 'true' or m:scope = 'provided']"/>

  <xsl:template match="m:dependency/m:artifactId/text()[. = 'baton-testing-plain']">baton-testing</xsl:template>

  <xsl:template match="m:dependency/m:version/text()">
    <xsl:variable name="module" select="/m:project/m:artifactId"/>
    <xsl:variable name="group" select="../../m:groupId"/>
    <xsl:choose>
      <xsl:when test="$group = 'org.springframework.boot' and $module = 'baton-spring-boot-starter'">
        <xsl:value-of select="$spring-boot4"/>
      </xsl:when>
      <xsl:when test="$group = 'org.springframework.boot'">
        <xsl:value-of select="$spring-boot3"/>
      </xsl:when>
      <xsl:when test="$group = 'com.fasterxml.jackson.core' and ($module = 'baton-spring-boot' or $module = 'baton-testing')">
        <xsl:value-of select="$jackson"/>
      </xsl:when>
      <xsl:when test="$group = 'org.jspecify'">
        <xsl:value-of select="$jspecify"/>
      </xsl:when>
      <xsl:when test="$group = 'org.slf4j'">
        <xsl:value-of select="$slf4j1"/>
      </xsl:when>
      <xsl:otherwise>
        <xsl:value-of select="."/>
      </xsl:otherwise>
    </xsl:choose>
  </xsl:template>

  <!-- Maven takes the nearest version, which may be ours, so an old one can harm there. Only Maven activates a
       profile by JDK, and the profile's dependencies replace those above. -->
  <xsl:template match="/m:project">
    <xsl:variable name="slf4j" select="m:dependencies/m:dependency[m:artifactId = 'slf4j-api']"/>
    <xsl:variable name="kit-jackson"
                  select="self::*[m:artifactId = 'baton-testing']/m:dependencies/m:dependency[m:artifactId = 'jackson-core']"/>
    <xsl:copy>
      <xsl:apply-templates select="@* | node()"/>
      <xsl:if test="$slf4j or $kit-jackson">
        <profiles>
          <profile>
            <id>newer-versions-for-maven</id>
            <activation>
              <jdk>[1.8,)</jdk>
            </activation>
            <dependencies>
              <!-- Each line of SLF4J ignores the other's backends, so the wrong one turns off the application's log.
                   Gradle gets 1.7, which any backend for 2.0 raises. Maven gets the more common line. -->
              <xsl:if test="$slf4j">
                <dependency>
                  <xsl:copy-of select="$slf4j/m:groupId | $slf4j/m:artifactId"/>
                  <version><xsl:value-of select="$slf4j2"/></version>
                </dependency>
              </xsl:if>
              <!-- An old jackson-core fails under the user's newer jackson-databind, so Maven gets the newest, as it does
                   from the recipes. Gradle would let even a developmentOnly kit lift the Jackson of a Spring Boot jar. -->
              <xsl:copy-of select="$kit-jackson"/>
            </dependencies>
          </profile>
        </profiles>
      </xsl:if>
    </xsl:copy>
  </xsl:template>
</xsl:stylesheet>

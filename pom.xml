<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.baton</groupId>
    <artifactId>baton-release-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>tools/release/pom.xml</relativePath>
  </parent>

  <artifactId>baton-parent</artifactId>
  <packaging>pom</packaging>

  <name>Baton</name>
  <description>A coordination SDK and reference server that speak the ZooKeeper protocol</description>

  <!-- Modules build in parallel, so those that the longest tests depend on come first. The extended profile adds more. -->
  <modules>
    <module>tools/release</module>
    <module>bom</module>
    <module>wire</module>
    <module>client-core</module>
    <module>server-core</module>
    <module>reference-server</module>
    <module>testing</module>
    <module>recipes</module>
    <module>tools/cli</module>
    <module>verification/integration-tests</module>
    <module>verification/benchmarks</module>
    <module>verification/simulation</module>
    <module>spring-starter/boot</module>
    <module>spring-starter/starter</module>
    <module>spring-starter/starter-boot3</module>
    <module>samples/quickstart</module>
    <module>client-bindings</module>
    <module>samples/recipes</module>
    <module>samples/testing</module>
    <module>samples/kotlin</module>
    <module>testing/shaded</module>
    <module>tools/distribution</module>
  </modules>

  <properties>
    <!-- A release sets this to its commit. -->
    <baton.commit>unknown</baton.commit>
    <!-- The last release, which is the second section of CHANGELOG.md. Until there is one, the gate skips japicmp.
         .ci/release checks both properties. -->
    <baton.last.release></baton.last.release>
    <japicmp.skip>true</japicmp.skip>
    <!-- What .ci/extended compares with until then: see .ci/build-released. -->
    <baton.released.commit>897a9635256ff152fc7af4b36f4dc2a101e2180e</baton.released.commit>
    <!-- Modules with public packages set this to verify, which makes japicmp compare them with the last release. -->
    <baton.japicmp.phase>none</baton.japicmp.phase>
    <!-- Published modules that bundle libraries in a runnable jar set this to false, to get an SBOM. -->
    <cyclonedx.skip>true</cyclonedx.skip>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- Makes -DskipTests skip the integration tests too, which Failsafe no longer does by itself. -DskipITs skips
         only those. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>

    <!-- The extended profile changes both: it runs the tests with @Tag("extended") and runs the others on more servers. -->
    <baton.extended>false</baton.extended>
    <baton.test.excludedTags>extended</baton.test.excludedTags>

    <!-- In seconds: the timeout of a test without @Timeout, and that of a forked JVM, for tests that ignore interrupts. -->
    <baton.test.timeout>180</baton.test.timeout>
    <baton.test.jvmTimeout>900</baton.test.jvmTimeout>

    <!-- JUnit's configuration in the modules whose test classes run concurrently. Many tests mostly wait, and in one
         JVM they share servers and loaded classes. -->
    <baton.test.threads>8</baton.test.threads>
    <baton.test.concurrent>
      junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
      junit.jupiter.execution.parallel.enabled = true
      junit.jupiter.execution.parallel.mode.classes.default = concurrent
      junit.jupiter.execution.parallel.config.strategy = fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism = ${baton.test.threads}
      junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${baton.test.threads}
    </baton.test.concurrent>

    <!-- What a test prints goes to CLASS-output.txt in target/surefire-reports or target/failsafe-reports. Tests provoke
         warnings on purpose, and those would hide the failures. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>

    <!-- Lets -Dtest and -Dit.test be combined with -am, whose other modules do not have the test. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>

    <!-- Run the tests on another JDK: -Dbaton.test.jvm=/path/to/java. Empty means the JDK that runs Maven. -->
    <baton.test.jvm/>
    <!-- Let Mockito attach its agent, and Netty load its natives, without a warning, and keep Byte Buddy from
         using sun.misc.Unsafe. Allowing Unsafe instead would make Netty use it, unlike in production. -->
    <baton.test.args>-XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED -Dnet.bytebuddy.safe=true</baton.test.args>
    <!-- Tests are short or mostly idle, so minimal JIT compilation is cheapest. For long runs: -Dbaton.test.jit= -->
    <baton.test.jit>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</baton.test.jit>

    <!-- The tested versions. For some libraries, tools/release/published-pom.xsl declares an older one. -->
    <netty.version>4.2.22.Final</netty.version>
    <slf4j.version>2.0.20</slf4j.version>
    <jspecify.version>1.0.1</jspecify.version>
    <caffeine.version>3.3.1</caffeine.version>
    <commons-io.version>2.22.0</commons-io.version>
    <picocli.version>4.7.7</picocli.version>
    <logback.version>1.6.10</logback.version>

    <!-- Only the Spring modules import this BOM, so no other module ever sees Spring. -->
    <spring-boot.version>4.2.1</spring-boot.version>
    <!-- For the Spring Boot 3 starter. -->
    <spring-boot3.version>3.5.16</spring-boot3.version>

    <junit.version>6.1.3</junit.version>
    <mockito.version>5.25.0</mockito.version>
    <!-- AssertJ and Mockito depend on different versions, and the agent must match the library. -->
    <byte-buddy.version>1.18.18</byte-buddy.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <jackson.version>2.23.1</jackson.version>
    <jackson3.version>3.3.1</jackson3.version>
    <micrometer.version>1.18.1</micrometer.version>
    <selenium.version>4.55.0</selenium.version>
    <archunit.version>1.5.1</archunit.version>
    <asm.version>9.11.1</asm.version>
    <testcontainers.version>2.0.5</testcontainers.version>

    <zookeeper.version>3.9.7</zookeeper.version>
    <!-- ZooKeeper's server and shell need the five libraries below, but do not declare them as transitive dependencies. -->
    <zookeeper.metrics-core.version>4.1.12.1</zookeeper.metrics-core.version>
    <zookeeper.snappy.version>1.1.10.13</zookeeper.snappy.version>
    <zookeeper.commons-cli.version>1.5.0</zookeeper.commons-cli.version>
    <zookeeper.jetty.version>9.4.58.v20250814</zookeeper.jetty.version>
    <zookeeper.jline.version>3.25.1</zookeeper.jline.version>
    <curator.version>5.9.0</curator.version>
    <redisson.version>4.9.0</redisson.version>
    <kerby.version>2.1.2</kerby.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>

    <!-- From 2.50 on, ReferenceEquality also rejects the deliberate identity comparisons of channels, futures and
         listeners, and has no option to check only value types. -->
    <errorprone.version>2.49.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <!-- Warning-level checks take half of the compile time. To see their findings, pass -Derrorprone.warnings= -->
    <errorprone.warnings>-XepDisableAllWarnings</errorprone.warnings>
    <errorprone.generated>.*/generated-(test-)?sources/.*</errorprone.generated>
    <!-- The test files that are older than the strict checks, and fail one. They get only the common ones. Add none. -->
    <errorprone.olderTests>.*/(BatonLockRegistryTest|BatonRequestMetricsAutoConfigurationTest|ElectionMachineTest|HeldLeadership|HostilePeers|LockFeaturesIT|LockObservationsTest|PartitionAssignerIT|PrinterTest|PublicNamesTest|ReadWriteLockIT|RegisterCheckTest|SecureConnectionsTest|ServiceRegistrationTest|SessionMachineRandomTest|TransactionStateTest|spring/lock/TransactionTest)[.]java</errorprone.olderTests>
    <!-- Disable checks that are mostly noise. -->
    <errorprone.common>
      ${errorprone.warnings}
      -XepDisableWarningsInGeneratedCode -Xep:MissingSummary:OFF
      -Xep:InlineFormatString:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:ArrayRecordComponent:OFF
      -Xep:OperatorPrecedence:OFF
    </errorprone.common>
    <!-- Promote to errors the warnings that point to actual or likely bugs here. -->
    <errorprone.strict>
      -Xep:BadComparable:ERROR -Xep:BigDecimalEquals:ERROR -Xep:CatchAndPrintStackTrace:ERROR
      -Xep:ClassCanBeStatic:ERROR -Xep:DefaultCharset:ERROR -Xep:DoubleCheckedLocking:ERROR
      -Xep:EqualsHashCode:ERROR -Xep:EqualsUnsafeCast:ERROR -Xep:FallThrough:ERROR -Xep:Finally:ERROR
      -Xep:InconsistentHashCode:ERROR -Xep:IntLongMath:ERROR -Xep:LockNotBeforeTry:ERROR
      -Xep:MissingCasesInEnumSwitch:ERROR -Xep:MissingOverride:ERROR -Xep:MutableConstantField:ERROR
      -Xep:NarrowingCompoundAssignment:ERROR -Xep:NonAtomicVolatileUpdate:ERROR -Xep:ReferenceEquality:ERROR
      -Xep:StaticAssignmentInConstructor:ERROR -Xep:SynchronizeOnNonFinalField:ERROR -Xep:UndefinedEquals:ERROR
      -Xep:UnusedVariable:ERROR -Xep:WaitNotInLoop:ERROR
    </errorprone.strict>
    <errorprone.tests>-XepCompilingTestOnlyCode -Xep:CheckReturnValue:OFF -Xep:NullAway:OFF -XepOpt:NullAway:AnnotatedPackages=dev.baton</errorprone.tests>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The first import that names an artifact wins, so the order matters. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.mockito</groupId>
        <artifactId>mockito-bom</artifactId>
        <version>${mockito.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Recipes read and write JSON with its streaming API; tests use it to read the golden vectors. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-wire</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-client-bindings</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-recipes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-server-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-testing-plain</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-spring-boot</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.baton</groupId>
        <artifactId>baton-spring-boot3-starter</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <!-- @CheckReturnValue, for compilers that check it. Nothing needs it at run time. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
        <scope>provided</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
        <!-- Annotations for static analysis; not needed at run time. -->
        <exclusions>
          <exclusion>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>${commons-io.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <!-- Pinned as well, since logback-classic with a mismatched logback-core fails on the first log line. -->
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-core</artifactId>
        <version>${logback.version}</version>
      </dependency>

      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>net.bytebuddy</groupId>
        <artifactId>byte-buddy</artifactId>
        <version>${byte-buddy.version}</version>
      </dependency>
      <dependency>
        <groupId>net.bytebuddy</groupId>
        <artifactId>byte-buddy-agent</artifactId>
        <version>${byte-buddy.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId>
        <artifactId>selenium-chrome-driver</artifactId>
        <version>${selenium.version}</version>
      </dependency>
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId>
        <artifactId>selenium-support</artifactId>
        <version>${selenium.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-commons</artifactId>
        <version>${asm.version}</version>
      </dependency>

      <dependency>
        <groupId>org.testcontainers</groupId>
        <artifactId>testcontainers</artifactId>
        <version>${testcontainers.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>${zookeeper.version}</version>
        <exclusions>
          <!-- Netty's BOM gives these native libraries the runtime scope, so they would get from the tests into our jars. -->
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${zookeeper.metrics-core.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>${zookeeper.snappy.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty</groupId>
        <artifactId>jetty-servlet</artifactId>
        <version>${zookeeper.jetty.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-cli</groupId>
        <artifactId>commons-cli</artifactId>
        <version>${zookeeper.commons-cli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline</artifactId>
        <version>${zookeeper.jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-recipes</artifactId>
        <version>${curator.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-x-discovery</artifactId>
        <version>${curator.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kerby</groupId>
        <artifactId>kerb-simplekdc</artifactId>
        <version>${kerby.version}</version>
        <exclusions>
          <!-- Only Kerby's remote administration needs it. -->
          <exclusion>
            <groupId>org.jboss.xnio</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- "try" objects to a lock in a try-with-resources statement, and "exports" to optional dependencies. -->
              <arg>-Xlint:all,-options,-path,-processing,-serial,-classfile,-try,-exports</arg>
              <!-- Use plain StringBuilders: linking each concatenation on first use slows down startup. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <!-- Tests use packages that a module does not export, so they are compiled and run on the class path. -->
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <useModulePath>false</useModulePath>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <jvm>${baton.test.jvm}</jvm>
            <argLine>${baton.test.args} ${baton.test.jit}</argLine>
            <!-- The first pattern is the default. The others match documentation examples that need Docker. -->
            <excludes>
              <exclude>**/*$*</exclude>
              <exclude>**/*InContainersTest.java</exclude>
            </excludes>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <forkedProcessTimeoutInSeconds>${baton.test.jvmTimeout}</forkedProcessTimeoutInSeconds>
            <excludedGroups>${baton.test.excludedTags}</excludedGroups>
            <systemPropertyVariables>
              <junit.jupiter.execution.timeout.default>${baton.test.timeout}</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.mode>disabled_on_debug</junit.jupiter.execution.timeout.mode>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
              <baton.extended>${baton.extended}</baton.extended>
              <logback.configurationFile>${maven.multiModuleProjectDirectory}/verification/config/logback-test.xml</logback.configurationFile>
              <baton.test.console>WARN</baton.test.console>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <jvm>${baton.test.jvm}</jvm>
            <argLine>${baton.test.args} ${baton.test.jit}</argLine>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <forkedProcessTimeoutInSeconds>${baton.test.jvmTimeout}</forkedProcessTimeoutInSeconds>
            <excludedGroups>${baton.test.excludedTags}</excludedGroups>
            <systemPropertyVariables>
              <junit.jupiter.execution.timeout.default>${baton.test.timeout}</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.mode>disabled_on_debug</junit.jupiter.execution.timeout.mode>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
              <baton.extended>${baton.extended}</baton.extended>
              <logback.configurationFile>${maven.multiModuleProjectDirectory}/verification/config/logback-test.xml</logback.configurationFile>
              <baton.test.console>WARN</baton.test.console>
            </systemPropertyVariables>
            <!-- Without registry access, Testcontainers would spend minutes trying to pull its helper images. -->
            <environmentVariables>
              <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
              <TESTCONTAINERS_PULL_TIMEOUT>20</TESTCONTAINERS_PULL_TIMEOUT>
            </environmentVariables>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${baton.module.name}</Automatic-Module-Name>
                <Implementation-Title>${project.name}</Implementation-Title>
                <Implementation-Version>${project.version}</Implementation-Version>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <executions>
            <execution>
              <id>build-rules</id>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <rules>
                  <requireJavaVersion>
                    <version>[25,)</version>
                  </requireJavaVersion>
                  <requireMavenVersion>
                    <version>[3.10,)</version>
                  </requireMavenVersion>
                  <banDuplicatePomDependencyVersions/>
                  <dependencyConvergence/>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <configuration>
            <lineEndings>UNIX</lineEndings>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
                <!-- The root project formats the shop sample, whose POMs have a different parent. -->
                <include>samples/shop/*/src/*/java/**/*.java</include>
              </includes>
              <palantirJavaFormat>
                <version>${palantir-java-format.version}</version>
              </palantirJavaFormat>
            </java>
          </configuration>
          <executions>
            <execution>
              <id>format</id>
              <goals>
                <goal>check</goal>
              </goals>
              <phase>verify</phase>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <!-- Shared configuration for runnable jars; each module adds its outputFile and main class. The module's
               library artifact is unaffected, because a shaded jar with its own outputFile is neither attached nor
               published. -->
          <configuration>
            <createDependencyReducedPom>false</createDependencyReducedPom>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <excludes>
                  <exclude>META-INF/MANIFEST.MF</exclude>
                  <!-- Every library with one of these two files has the same text in it, which is added once below. -->
                  <exclude>META-INF/LICENSE</exclude>
                  <exclude>META-INF/THIRD-PARTY</exclude>
                  <exclude>META-INF/INDEX.LIST</exclude>
                  <exclude>META-INF/maven/**</exclude>
                  <exclude>META-INF/*.SF</exclude>
                  <exclude>META-INF/*.DSA</exclude>
                  <exclude>META-INF/*.RSA</exclude>
                  <exclude>module-info.class</exclude>
                  <exclude>META-INF/versions/*/module-info.class</exclude>
                </excludes>
              </filter>
            </filters>
            <transformers>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                <resource>META-INF/LICENSE</resource>
                <file>${maven.multiModuleProjectDirectory}/LICENSE</file>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                <resource>META-INF/THIRD-PARTY</resource>
                <file>${maven.multiModuleProjectDirectory}/THIRD-PARTY</file>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                <!-- Configures logging in the runnable jars through a server class. The file is not among the
                     server's resources, because a library jar must not configure its application's logging. -->
                <resource>META-INF/services/ch.qos.logback.classic.spi.Configurator</resource>
                <file>${maven.multiModuleProjectDirectory}/reference-server/src/main/shade/ch.qos.logback.classic.spi.Configurator</file>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/io.netty.versions.properties</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/LICENSE.txt</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/NOTICE</resource>
              </transformer>
            </transformers>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
          <!-- "mvn install" installs the sources of each published module, so that an IDE shows their Javadoc. -->
          <executions>
            <execution>
              <id>sources</id>
              <goals>
                <goal>jar-no-fork</goal>
              </goals>
              <phase>verify</phase>
              <configuration>
                <skipSource>${maven.deploy.skip}</skipSource>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <!-- Must follow the flatten plugin, whose POM it rewrites. -->
          <execution>
            <id>published-pom</id>
            <phase>${baton.pom.phase}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${maven.deploy.skip}</skip>
              <target>
                <property name="pom" location="${project.build.directory}/.flattened-pom.xml"/>
                <xslt in="${pom}" out="${pom}.new" force="true"
                      style="${maven.multiModuleProjectDirectory}/tools/release/published-pom.xsl"/>
                <move file="${pom}.new" tofile="${pom}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>1.1.0</version>
        <dependencies>
          <!-- The plugin's own version does not run on JDK 25. -->
          <dependency>
            <groupId>org.apache.groovy</groupId>
            <artifactId>groovy-jsr223</artifactId>
            <version>6.0.2</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>api</id>
            <phase>${baton.japicmp.phase}</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
            <configuration>
              <oldVersion>
                <dependency>
                  <groupId>${project.groupId}</groupId>
                  <artifactId>${project.artifactId}</artifactId>
                  <version>${baton.last.release}</version>
                </dependency>
              </oldVersion>
              <skipHtmlReport>true</skipHtmlReport>
              <skipXmlReport>true</skipXmlReport>
              <parameter>
                <postAnalysisScript>${maven.multiModuleProjectDirectory}/tools/release/breaks.groovy</postAnalysisScript>
                <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
                <!-- The old jar is read with the new versions of the other modules, whose classes may have moved. If such
                     a class is public, its own module reports that. -->
                <ignoreMissingClassesByRegularExpressions>
                  <ignoreMissingClassesByRegularExpression>dev\.baton\..*</ignoreMissingClassesByRegularExpression>
                </ignoreMissingClassesByRegularExpressions>
                <onlyModified>true</onlyModified>
                <!-- BatonClient inherits its blocking methods from non-public classes, and exposes them through
                     synthetic bridges. -->
                <includeSynthetic>true</includeSynthetic>
                <!-- The public packages, without their subpackages. docs/reference/versions.md has the same list. -->
                <includeExclusively>true</includeExclusively>
                <includes>
                  <include>dev.baton.data</include>
                  <include>dev.baton.client</include>
                  <include>dev.baton.client.cache</include>
                  <include>dev.baton.client.error</include>
                  <include>dev.baton.client.event</include>
                  <include>dev.baton.client.stream</include>
                  <include>dev.baton.recipes</include>
                  <include>dev.baton.recipes.atomic</include>
                  <include>dev.baton.recipes.barrier</include>
                  <include>dev.baton.recipes.config</include>
                  <include>dev.baton.recipes.discovery</include>
                  <include>dev.baton.recipes.group</include>
                  <include>dev.baton.recipes.leader</include>
                  <include>dev.baton.recipes.lock</include>
                  <include>dev.baton.recipes.node</include>
                  <include>dev.baton.recipes.queue</include>
                  <include>dev.baton.recipes.scheduler</include>
                  <include>dev.baton.bindings.jdbc</include>
                  <include>dev.baton.bindings.json</include>
                  <include>dev.baton.bindings.metrics</include>
                  <include>dev.baton.server</include>
                  <include>dev.baton.server.options</include>
                  <include>dev.baton.testing</include>
                  <include>dev.baton.testing.containers</include>
                  <include>dev.baton.testing.history</include>
                  <include>dev.baton.spring.annotation</include>
                  <include>dev.baton.spring.autoconfigure</include>
                  <include>dev.baton.spring.discovery</include>
                  <include>dev.baton.spring.embedded</include>
                  <include>dev.baton.spring.fence</include>
                  <include>dev.baton.spring.job</include>
                  <include>dev.baton.spring.leader</include>
                  <include>dev.baton.spring.lock</include>
                  <include>dev.baton.spring.queue</include>
                  <include>dev.baton.spring.recipes</include>
                  <include>dev.baton.spring.shedlock</include>
                  <include>dev.baton.spring.testcontainers</include>
                </includes>
                <excludes>
                  <exclude>@dev.baton.data.InternalApi</exclude>
                </excludes>
              </parameter>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Pextended adds the tests that need more than a JDK or take long: ensembles of processes, containers, a browser,
         the release rehearsal, the site, other Spring Boot versions and interoperability. The long runs include it. -->
    <profile>
      <id>extended</id>
      <activation>
        <property>
          <name>baton.full</name>
        </property>
      </activation>
      <modules>
        <module>testing/containers</module>
        <module>verification/bank</module>
        <module>verification/release</module>
        <module>verification/oldest-dependencies</module>
        <module>spring-starter/versions</module>
        <module>spring-starter/versions/boot-3.4</module>
        <module>spring-starter/versions/boot-3.5</module>
        <module>spring-starter/versions/boot-4.0</module>
        <module>spring-starter/versions/boot-4.1</module>
        <module>spring-starter/versions/boot-4.2</module>
        <module>spring-starter/interop</module>
        <module>samples/shop-test</module>
      </modules>
      <properties>
        <baton.extended>true</baton.extended>
        <baton.test.excludedTags/>
        <baton.test.threads>4</baton.test.threads>
        <baton.test.timeout>1800</baton.test.timeout>
        <baton.test.jvmTimeout>7200</baton.test.jvmTimeout>
      </properties>
    </profile>

    <!-- -Dbaton.test.baseImage=IMAGE gives the tests with containers a local image instead of the public ones. -->
    <profile>
      <id>local-image</id>
      <activation>
        <property>
          <name>baton.test.baseImage</name>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <environmentVariables>
                  <!-- If the build itself runs in a container, Testcontainers finds the host's address with this image. -->
                  <TESTCONTAINERS_TINYIMAGE_CONTAINER_IMAGE>${baton.test.baseImage}</TESTCONTAINERS_TINYIMAGE_CONTAINER_IMAGE>
                </environmentVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>

    <!-- Static checks: -Dbaton.check enables Error Prone, NullAway and the format check. Error Prone and NullAway
         run inside javac, hence .mvn/jvm.config. This profile has its own output directory, since Maven would
         otherwise consider classes compiled without the checks up to date. -->
    <profile>
      <id>check</id>
      <activation>
        <property>
          <name>baton.check</name>
        </property>
      </activation>
      <properties>
        <baton.pom.phase>none</baton.pom.phase>
      </properties>
      <build>
        <directory>${project.basedir}/target/check</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-Xplugin:ErrorProne ${errorprone.common} ${errorprone.strict} -XepExcludedPaths:${errorprone.generated} -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.baton</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-Xplugin:ErrorProne ${errorprone.common} ${errorprone.strict} ${errorprone.tests} -XepExcludedPaths:${errorprone.generated}|${errorprone.olderTests}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <!-- Error Prone can exclude a file only from all checks, so these few are compiled once more. -->
                <execution>
                  <id>older-tests</id>
                  <goals>
                    <goal>testCompile</goal>
                  </goals>
                  <configuration>
                    <useModulePath>false</useModulePath>
                    <outputDirectory>${project.build.directory}/older/test-classes</outputDirectory>
                    <testIncludes>
                      <testInclude>%regex[${errorprone.olderTests}]</testInclude>
                    </testIncludes>
                    <compilerArgs combine.children="append">
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-Xplugin:ErrorProne ${errorprone.common} ${errorprone.tests}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Adds Javadoc and SBOMs to the published jars. tools/release/pom.xml has the rest of this profile. -->
    <profile>
      <id>release</id>
      <properties>
        <!-- A release has no test jars, so the executions below that would need them are not bound to any phase. -->
        <maven.test.skip>true</maven.test.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>default</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <!-- The sources jar must exist before the verify phase, which signs it. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <phase>package</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <skip>${maven.deploy.skip}</skip>
                  <!-- The public packages, and one package of each module that has none, since each jar needs Javadoc. -->
                  <legacyMode>true</legacyMode>
                  <sourceFileIncludes>
                    <include>dev/baton/data/*.java</include>
                    <include>dev/baton/client/*.java</include>
                    <include>dev/baton/client/cache/*.java</include>
                    <include>dev/baton/client/error/*.java</include>
                    <include>dev/baton/client/event/*.java</include>
                    <include>dev/baton/client/stream/*.java</include>
                    <include>dev/baton/recipes/**/*.java</include>
                    <include>dev/baton/bindings/**/*.java</include>
                    <include>dev/baton/server/*.java</include>
                    <include>dev/baton/server/options/*.java</include>
                    <include>dev/baton/testing/**/*.java</include>
                    <include>dev/baton/spring/**/*.java</include>
                    <include>dev/baton/cli/main/*.java</include>
                    <include>dev/baton/server/ensemble/*.java</include>
                    <include>dev/baton/samples/**/*.java</include>
                  </sourceFileIncludes>
                  <sourceFileExcludes>
                    <exclude>**/internal/**</exclude>
                    <exclude>dev/baton/spring/intercept/**</exclude>
                    <exclude>dev/baton/spring/jdbc/**</exclude>
                    <exclude>dev/baton/spring/transaction/**</exclude>
                  </sourceFileExcludes>
                  <!-- Javadoc finds the other classes of the module in its jar. -->
                  <additionalDependencies>
                    <additionalDependency>
                      <groupId>${project.groupId}</groupId>
                      <artifactId>${project.artifactId}</artifactId>
                      <version>${project.version}</version>
                    </additionalDependency>
                  </additionalDependencies>
                  <doclint>none</doclint>
                  <quiet>true</quiet>
                  <use>false</use>
                  <detectOfflineLinks>false</detectOfflineLinks>
                  <additionalJOptions>-J-XX:TieredStopAtLevel=1,-J-XX:+UseSerialGC</additionalJOptions>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <id>sbom</id>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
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

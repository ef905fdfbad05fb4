<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of every module's tests. Another file: -Dlogback.configurationFile=... ; more of Baton: -Dbaton.test.log=DEBUG

     The processes of Surefire and Failsafe print warnings and errors only, because Maven handles each line again. Tests
     that read log events still get those of level INFO. Servers that tests start print these, too. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${baton.test.log:-${baton.test.console:-TRACE}}</level>
    </filter>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.baton" level="${baton.test.log:-INFO}"/>
  <logger name="org.apache.zookeeper.audit" level="INFO"/>
  <!-- The mixed-ensemble suites read this logger to learn how an Apache server synchronized with its leader. -->
  <logger name="org.apache.zookeeper.server.quorum.Learner" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="stdout"/>
  </root>
</configuration>

<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of the driver itself: only what disturbs a measurement. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.curator.framework.state" level="ERROR"/>
  <!-- Closing a queue interrupts its consumer, which Curator logs as an error. -->
  <logger name="org.apache.curator.framework.recipes.queue" level="OFF"/>
  <logger name="org.apache.curator.framework.imps.CuratorFrameworkImpl" level="OFF"/>
  <!-- Apache's client logs a stack trace for each attempt to reach a restarting server. -->
  <logger name="org.apache.zookeeper.ClientCnxn" level="ERROR"/>
  <logger name="org.apache.zookeeper.ClientCnxnSocketNetty" level="OFF"/>
  <!-- It also warns, for each connection, that it has no key of its own. -->
  <logger name="org.apache.zookeeper.common.ClientX509Util" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>

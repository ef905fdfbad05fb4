<!-- Writes the log to standard output and to files, and the audit log to files. conf/jvm.options switches this on. -->
<configuration>
  <variable name="dir" value="${ZOO_LOG_DIR:-logs}"/>
  <appender name="server" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${dir}/baton.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${dir}/baton.%d.%i.log.gz</fileNamePattern>
      <maxFileSize>100MB</maxFileSize>
      <maxHistory>30</maxHistory>
      <totalSizeCap>2GB</totalSizeCap>
    </rollingPolicy>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <appender name="audit" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${dir}/audit.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>${dir}/audit.%d.log.gz</fileNamePattern>
      <maxHistory>90</maxHistory>
    </rollingPolicy>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" additivity="false">
    <appender-ref ref="audit"/>
  </logger>
  <root level="INFO">
    <appender-ref ref="server"/>
    <appender-ref ref="stdout"/>
  </root>
</configuration>

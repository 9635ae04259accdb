<!-- Warnings and errors alone. What a test expects of these goes through ExpectedLog; -Dmiso.log=INFO shows the nodes' comings and goings. -->
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.miso" level="${miso.log:-WARN}"/>
  <logger name="javax.jmdns" level="ERROR"/>
  <logger name="io.microraft" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="out"/>
  </root>
</configuration>

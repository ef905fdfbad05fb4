spring:
  application:
    name: inventory
  config:
    import: "optional:baton:" # reads /config/inventory, and watches it for changes
  datasource:
    url: jdbc:h2:mem:inventory # for tests; compose.yaml sets the address of the shared database
  mvc:
    problemdetails:
      enabled: true # a rejected request's response says why
baton:
  connect-string: localhost:2181,localhost:2182,localhost:2183
  session-timeout: 6s # a killed instance keeps its locks and its leadership for this long
  discovery:
    enabled: true
management:
  endpoints:
    web:
      exposure:
        include: health,baton
      cors:
        allowed-origins: "*" # for the web page, which queries all instances

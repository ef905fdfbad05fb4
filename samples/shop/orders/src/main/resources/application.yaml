spring:
  application:
    name: orders
  config:
    import: "optional:baton:" # reads /config/orders, and watches it for changes
  datasource:
    url: jdbc:h2:mem:orders # for tests; compose.yaml sets the address of the shared database
  mvc:
    problemdetails:
      enabled: true # a rejected request's response says why
baton:
  connect-string: localhost:2181,localhost:2182,localhost:2183
  session-timeout: 6s # a killed instance keeps its locks and its leadership for this long
  discovery:
    enabled: true
  outbox:
    enabled: true # putAfterCommit adds an item if and only if its transaction commits
    initialize-schema: always
orders:
  payment-period: 15m # an order that is still unpaid after this time is closed
management:
  endpoints:
    web:
      exposure:
        include: health,baton
      cors:
        allowed-origins: "*" # for the web page, which queries all instances

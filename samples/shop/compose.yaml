# Two instances of each service, their database, and an ensemble of three members. README.md says what to try.
name: shop

services:
  zoo1: &member
    image: baton:0.1.0-SNAPSHOT
    ports: ["127.0.0.1:2181:2181"]
    environment: &settings
      ZOO_MY_ID: "1"
      ZOO_INIT_LIMIT: "10"
      ZOO_SYNC_LIMIT: "5"
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
  zoo2: { <<: *member, ports: ["127.0.0.1:2182:2181"], environment: { <<: *settings, ZOO_MY_ID: "2" } }
  zoo3: { <<: *member, ports: ["127.0.0.1:2183:2181"], environment: { <<: *settings, ZOO_MY_ID: "3" } }

  database:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: shop }
    # The database creates the tables, because instances that start together would race to do so.
    volumes:
      - ./inventory/src/main/resources/schema.sql:/docker-entrypoint-initdb.d/inventory.sql:ro
      - ./orders/src/main/resources/schema.sql:/docker-entrypoint-initdb.d/orders.sql:ro
    healthcheck: { test: pg_isready --host 127.0.0.1 --username shop, interval: 1s, retries: 60 }

  inventory-1: &inventory
    image: &java "${JAVA_IMAGE:-eclipse-temurin:25-jre}"
    volumes: ["./inventory/target/inventory.jar:/app.jar:ro"]
    command: java -jar /app.jar
    depends_on: { database: { condition: service_healthy } }
    hostname: inventory-1
    ports: ["127.0.0.1:8081:8080"]
    environment: &inventory-settings
      BATON_CONNECT_STRING: zoo1:2181,zoo2:2181,zoo3:2181
      BATON_DISCOVERY_INSTANCE_ID: inventory-1
      SPRING_DATASOURCE_URL: jdbc:postgresql://database/shop?user=shop&password=shop
  inventory-2:
    <<: *inventory
    hostname: inventory-2
    ports: ["127.0.0.1:8082:8080"]
    environment: { <<: *inventory-settings, BATON_DISCOVERY_INSTANCE_ID: inventory-2 }

  orders-1: &orders
    image: *java
    volumes: ["./orders/target/orders.jar:/app.jar:ro"]
    command: java -jar /app.jar
    depends_on: { database: { condition: service_healthy } }
    hostname: orders-1
    ports: ["127.0.0.1:8083:8080"]
    environment: &orders-settings
      BATON_CONNECT_STRING: zoo1:2181,zoo2:2181,zoo3:2181
      BATON_DISCOVERY_INSTANCE_ID: orders-1
      SPRING_DATASOURCE_URL: jdbc:postgresql://database/shop?user=shop&password=shop
      # Lets the console list, run and cancel tasks. Outside a demo, protect the endpoint with Spring Security first.
      MANAGEMENT_ENDPOINT_BATON_ACCESS: unrestricted
  orders-2:
    <<: *orders
    hostname: orders-2
    ports: ["127.0.0.1:8084:8080"]
    environment: { <<: *orders-settings, BATON_DISCOVERY_INSTANCE_ID: orders-2 }

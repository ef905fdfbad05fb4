# An ensemble of three members on this machine. Clients connect to localhost:2181,localhost:2182,localhost:2183.
# The console of member 1 is at http://localhost:8080/. To see sessions or make changes, sign in as admin with
# the password admin. Before you publish a port beyond 127.0.0.1, replace that user: see "baton digest".
#
#   mvn -q -B -ntp -DskipTests -pl tools/cli -am package
#   docker compose up --detach --wait
name: baton

services:
  zoo1:
    image: baton:0.1.0-SNAPSHOT
    build: { context: ., dockerfile: reference-server/Dockerfile }
    pull_policy: build
    restart: unless-stopped
    ports: ["127.0.0.1:2181:2181", "127.0.0.1:8080:8080"]
    volumes: ["data1:/data", "log1:/datalog"]
    environment:
      ZOO_MY_ID: "1"
      <<: &member
        ZOO_INIT_LIMIT: "10"
        ZOO_SYNC_LIMIT: "5"
        # A request through a published port is not local to the container, so the console needs a super user.
        ZOO_CFG_EXTRA: >-
          admin.serverAddress=0.0.0.0
          DigestAuthenticationProvider.superDigest=admin:x1nq8J5GOJVPY6zgzhtTtA9izLc=
        ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
  zoo2:
    image: baton:0.1.0-SNAPSHOT
    pull_policy: never # zoo1 builds it
    restart: unless-stopped
    ports: ["127.0.0.1:2182:2181"]
    volumes: ["data2:/data", "log2:/datalog"]
    environment: { <<: *member, ZOO_MY_ID: "2" }
  zoo3:
    image: baton:0.1.0-SNAPSHOT
    pull_policy: never # zoo1 builds it
    restart: unless-stopped
    ports: ["127.0.0.1:2183:2181"]
    volumes: ["data3:/data", "log3:/datalog"]
    environment: { <<: *member, ZOO_MY_ID: "3" }

volumes: { data1: , data2: , data3: , log1: , log2: , log3: }

# Servers for the samples, which start servers of their own where they are told of none. Each is told by properties, here as
# environment variables; the same names in lower case with dots go into application.yml.
#
#   docker compose up --detach --wait
#   export ...                                            of what follows, as the sample needs it
#   ./mvnw -q -Pdemo -pl samples/tour -am spring-boot:run
#
# redis: tour, quickstart, jobs, reservation
#
#   export SPRING_DATA_REDIS_HOST=localhost
#
# zookeeper: tour; also moves the locks of quickstart and jobs there
#
#   export DISTLOCK_ZOOKEEPER_CONNECT_STRING=localhost:2181
#
# checking: transfer, two-databases, jms-jpa, reservation, remote-branch
#
#   export SPRING_DATASOURCE_URL=jdbc:postgresql://localhost:5432/distlock
#   export SPRING_DATASOURCE_USERNAME=distlock SPRING_DATASOURCE_PASSWORD=distlock
#
# savings: the other database of transfer, and of two-databases
#
#   export TRANSFER_SAVINGS_URL=jdbc:postgresql://localhost:5433/distlock
#   export TRANSFER_SAVINGS_USERNAME=distlock TRANSFER_SAVINGS_PASSWORD=distlock
#   export BILLING_DATASOURCE_URL=jdbc:postgresql://localhost:5433/distlock
#   export BILLING_DATASOURCE_USERNAME=distlock BILLING_DATASOURCE_PASSWORD=distlock
#
# register-a, register-b, register-c: consensus
#
#   export DISTLOCK_CONSENSUS_NODES_A_URL=redis://localhost:6381
#   export DISTLOCK_CONSENSUS_NODES_B_URL=redis://localhost:6382
#   export DISTLOCK_CONSENSUS_NODES_C_URL=redis://localhost:6383
#
# All ports are open to this machine alone: none of the servers but the databases asks for a password.

x-postgres: &postgres
  image: postgres:18
  # a database that takes part in two-phase commit has to allow as many prepared transactions as connections; the default is none
  command: postgres -c max_prepared_transactions=100
  environment:
    POSTGRES_USER: distlock
    POSTGRES_PASSWORD: distlock
  healthcheck:
    test: pg_isready --username distlock --host 127.0.0.1
    interval: 2s
    retries: 30

x-register: &register
  image: redis:8
  # an acceptor, or a participant of the tour, must not forget what it has answered, so each write is on the disk first
  command: redis-server --appendonly yes --appendfsync always --no-appendfsync-on-rewrite no
  healthcheck:
    test: redis-cli ping
    interval: 2s
    retries: 30

services:
  redis:
    <<: *register
    ports: ["127.0.0.1:6379:6379"]

  zookeeper:
    image: zookeeper:3.9
    ports: ["127.0.0.1:2181:2181"]

  checking:
    <<: *postgres
    ports: ["127.0.0.1:5432:5432"]

  savings:
    <<: *postgres
    ports: ["127.0.0.1:5433:5432"]

  register-a:
    <<: *register
    ports: ["127.0.0.1:6381:6379"]

  register-b:
    <<: *register
    ports: ["127.0.0.1:6382:6379"]

  register-c:
    <<: *register
    ports: ["127.0.0.1:6383:6379"]

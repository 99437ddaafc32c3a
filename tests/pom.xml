<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.distlock</groupId>
    <artifactId>distlock-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>distlock-tests</artifactId>
  <packaging>pom</packaging>
  <description>Test support, cross-module tests and benchmarks; not published</description>

  <modules>
    <module>simulation</module>
    <module>dev-servers</module>
    <module>microservice-tests</module>
    <module>fault-tests</module>
    <module>neighbour-tests</module>
    <module>annotation-tests</module>
    <module>combined-tests</module>
    <module>adoption-tests</module>
    <module>behavior-tests</module>
    <module>message-tests</module>
    <module>documentation</module>
  </modules>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- the standard build omits the unit tests of these modules, so the profile "slow" runs them whatever their tags -->
    <test.skip>${test.skip-unpublished}</test.skip>
    <test.groups/>
  </properties>

  <profiles>
    <!-- The standard build omits kotlin-tests, so that it neither downloads nor runs the Kotlin compiler -->
    <profile>
      <id>full</id>
      <modules>
        <module>kotlin-tests</module>
      </modules>
    </profile>
    <profile>
      <id>named-unit-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <modules>
        <module>kotlin-tests</module>
      </modules>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <modules>
        <module>kotlin-tests</module>
      </modules>
    </profile>
    <profile>
      <id>testcontainers</id>
      <modules>
        <module>container-tests</module>
        <module>kotlin-tests</module>
      </modules>
    </profile>
    <profile>
      <id>browser</id>
      <modules>
        <module>browser-tests</module>
      </modules>
    </profile>
    <profile>
      <id>boot3</id>
      <modules>
        <module>boot4-class-path</module>
        <module>oldest-class-path</module>
        <module>boot3-tests</module>
      </modules>
    </profile>
    <profile>
      <id>defaults</id>
      <modules>
        <module>defaults-tests</module>
      </modules>
    </profile>
    <profile>
      <id>dubbo</id>
      <modules>
        <module>dubbo-tests</module>
      </modules>
    </profile>
    <profile>
      <id>rocketmq</id>
      <modules>
        <module>rocketmq-server</module>
      </modules>
    </profile>
    <profile>
      <id>bench</id>
      <modules>
        <module>rocketmq-server</module>
        <module>benchmarks</module>
      </modules>
    </profile>
  </profiles>
</project>

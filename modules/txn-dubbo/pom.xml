<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.distlock</groupId>
    <artifactId>distlock-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>txn-dubbo</artifactId>
  <name>txn-dubbo</name>
  <description>Apache Dubbo calls as branches of distributed transactions</description>

  <properties>
    <automatic.module.name>io.distlock.txn.dubbo</automatic.module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.distlock</groupId>
      <artifactId>txn-remote</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.dubbo</groupId>
      <artifactId>dubbo</artifactId>
      <version>${dubbo.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>

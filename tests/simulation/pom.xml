<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.distlock</groupId>
    <artifactId>distlock-tests</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>simulation</artifactId>
  <description>Seeded simulation for tests: virtual time, faulty network, histories and checkers</description>

  <properties>
    <automatic.module.name>io.distlock.simulation</automatic.module.name>
    <test.jvm>${simulation.jvm}</test.jvm>
    <test.forks>2</test.forks>
    <it.forks>4</it.forks>
  </properties>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.distlock</groupId>
  <artifactId>services</artifactId>
  <version>1</version> <!-- never installed, and independent of distlock's version -->
  <packaging>pom</packaging>
  <description>Resolves the class paths for the script "run"; not part of the main build</description>

  <modules>
    <!-- the checkout, so that Maven resolves distlock to its classes instead of installed jars -->
    <module>../../..</module>
    <module>driver</module>
    <module>distlock</module>
    <module>seata</module>
    <module>seata-server</module>
  </modules>
</project>

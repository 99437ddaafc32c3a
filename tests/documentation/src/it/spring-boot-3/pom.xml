<?xml version="1.0" encoding="UTF-8"?>
<!-- Applications on Spring Boot 3.5: each starter must name the missing adapter, and the recipe of docs/develop/spring-boot-3.md must work. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>3.5.16</version>
    <relativePath/>
  </parent>

  <groupId>example</groupId>
  <artifactId>spring-boot-3</artifactId>
  <version>1.0</version>
  <packaging>pom</packaging>

  <modules>
    <module>lock</module>
    <module>jdbc-lock</module>
    <module>txn</module>
    <module>consensus</module>
    <module>recipe</module>
  </modules>

  <properties>
    <maven-compiler-plugin.version>@compiler-plugin.version@</maven-compiler-plugin.version>
    <maven-surefire-plugin.version>@surefire.version@</maven-surefire-plugin.version>
    <argLine>@short-lived.jvm@</argLine>
    <failIfNoTests>true</failIfNoTests>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.distlock</groupId>
        <artifactId>distlock-bom</artifactId>
        <version>@project.version@</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

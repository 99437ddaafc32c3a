<?xml version="1.0" encoding="UTF-8"?>
<!-- What Spring Initializr generates, without test dependencies. Project fills in the placeholders. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>@spring-boot@</version>
    <relativePath/>
  </parent>

  <groupId>example</groupId>
  <artifactId>service</artifactId>
  <version>1</version>

  <dependencies>
@dependencies@
  </dependencies>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-dependencies</artifactId>
        <version>2026.0.0</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>

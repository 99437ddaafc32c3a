<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.distlock</groupId>
    <artifactId>distlock-tests</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>defaults-tests</artifactId>
  <description>Servers, clients and libraries in projects as Spring Initializr generates them, with default times</description>

  <properties>
    <automatic.module.name>io.distlock.defaults</automatic.module.name>
    <it.forks>1</it.forks>
  </properties>

  <dependencies>
    <!-- The generated projects use these three starters. -->
    <dependency>
      <groupId>io.distlock</groupId>
      <artifactId>txn-jdbc-spring-boot-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.distlock</groupId>
      <artifactId>distlock-spring-boot-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.distlock</groupId>
      <artifactId>distlock-jdbc-spring-boot-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.distlock</groupId>
      <artifactId>dev-servers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Copies the starters to target/it-repository. The tests generate and build the projects. -->
        <artifactId>maven-invoker-plugin</artifactId>
        <configuration>
          <skipInstallation>false</skipInstallation>
          <skipInvocation>true</skipInvocation>
          <scope>test</scope>
        </configuration>
        <executions>
          <execution>
            <id>default</id>
            <phase>pre-integration-test</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <defaults.maven>${maven.home}/bin/mvn</defaults.maven>
            <defaults.downloads>${settings.localRepository}</defaults.downloads>
            <defaults.distlock>${project.version}</defaults.distlock>
            <defaults.spring-boot>${spring-boot.version}</defaults.spring-boot>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.distlock</groupId>
    <artifactId>distlock-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>distlock-samples</artifactId>
  <packaging>pom</packaging>
  <description>Runnable applications; not published</description>

  <modules>
    <module>tour</module>
    <module>quickstart</module>
    <module>jobs</module>
    <module>consensus</module>
    <module>two-databases</module>
    <module>reservation</module>
    <module>transfer</module>
    <module>microservices</module>
    <module>jms-jpa</module>
    <module>remote-branch</module>
  </modules>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- the standard build omits the unit tests of these modules, so the profile "slow" runs them whatever their tags -->
    <test.skip>${test.skip-unpublished}</test.skip>
    <test.groups/>
    <!-- JDK 25 warns when Netty loads a native library -->
    <spring-boot.run.jvmArguments>--enable-native-access=ALL-UNNAMED</spring-boot.run.jvmArguments>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-maven-plugin</artifactId>
          <configuration>
            <skip>false</skip>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- "-am spring-boot:run" also visits this pom, which has nothing to run -->
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- over TCP, because the child processes of a demo write to the standard output of the tests -->
          <forkNode implementation="org.apache.maven.plugin.surefire.extensions.SurefireForkNodeFactory"/>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

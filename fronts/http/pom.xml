<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ridgeline</groupId>
    <artifactId>ridgeline-parent</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ridgeline-http</artifactId>
  <name>Ridgeline :: fronts/http</name>
  <description>The HTTP API on the management port</description>

  <dependencies>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-admin</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-input</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-front-support</artifactId>
    </dependency>
    <!-- gRPC brings it anyway. -->
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-spi-tck</artifactId>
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

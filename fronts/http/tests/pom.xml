<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ridgeline</groupId>
    <artifactId>ridgeline-test-parent</artifactId>
    <version>0.5.0</version>
    <relativePath>../../../integration-tests/parent/pom.xml</relativePath>
  </parent>

  <artifactId>ridgeline-http-tests</artifactId>
  <name>Ridgeline :: fronts/http/tests</name>
  <description>Tests of the HTTP API on real nodes, which are built after the front</description>

  <dependencies>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-test-harness</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cloudevents</groupId>
      <artifactId>cloudevents-json-jackson</artifactId>
      <version>${cloudevents.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ridgeline</groupId>
    <artifactId>ridgeline-parent</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ridgeline-kurrentdb</artifactId>
  <name>Ridgeline :: fronts/kurrentdb</name>
  <description>The gRPC protocol of KurrentDB on the client port</description>

  <dependencies>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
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

  <build>
    <plugins>
      <!-- Takes only the protos from the jar of the client (Apache-2.0), which keeps its libraries out of the server. -->
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>${protobuf-plugin.version}</version>
        <configuration>
          <protocVersion>${protoc.version}</protocVersion>
          <sourceDependencies>
            <sourceDependency>
              <groupId>io.kurrent</groupId>
              <artifactId>kurrentdb-client</artifactId>
              <version>${kurrentdb.version}</version>
              <dependencyResolutionDepth>DIRECT</dependencyResolutionDepth>
            </sourceDependency>
          </sourceDependencies>
          <importDependencies>
            <importDependency>
              <groupId>io.kurrent</groupId>
              <artifactId>kurrentdb-client</artifactId>
              <version>${kurrentdb.version}</version>
              <dependencyResolutionDepth>DIRECT</dependencyResolutionDepth>
            </importDependency>
          </importDependencies>
          <excludes>
            <!-- gRPC brings the classes of these two. -->
            <exclude>kurrentdb/protocol/v1/code.proto</exclude>
            <exclude>kurrentdb/protocol/v1/status.proto</exclude>
            <exclude>kurrentdb/protocol/v1/projectionmanagement.proto</exclude>
            <exclude>kurrentdb/protocol/v2/errors.proto</exclude>
          </excludes>
          <embedSourcesInClassOutputs>false</embedSourcesInClassOutputs>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

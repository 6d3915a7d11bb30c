<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ridgeline</groupId>
    <artifactId>ridgeline-parent</artifactId>
    <version>0.5.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>ridgeline-adapters</artifactId>
  <packaging>pom</packaging>
  <name>Ridgeline :: adapters</name>
  <description>Adapters for application frameworks</description>

  <modules>
    <module>testkit</module>
    <module>support</module>
    <module>spring-boot-starter</module>
    <module>axon4</module>
    <module>axon5</module>
    <module>pekko</module>
    <module>quarkus/runtime</module>
    <module>quarkus/deployment</module>
    <module>quarkus/example</module>
  </modules>

  <properties>
    <isInternal>false</isInternal>
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.parameters>true</maven.compiler.parameters>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <configuration>
            <!-- The tests are too short for the optimizing compiler. -->
            <argLine>@{argLine} ${test.jvm} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>
            <classesDirectory>${project.build.outputDirectory}</classesDirectory>
            <forkedProcessTimeoutInSeconds>900</forkedProcessTimeoutInSeconds>
            <systemPropertyVariables>
              <it.processes>${it.processes}</it.processes>
            </systemPropertyVariables>
            <environmentVariables>
              <!-- Only CI has created the caches, and a training run would outlast the tests. -->
              <RIDGELINE_CACHES>off</RIDGELINE_CACHES>
              <PATH>${maven.multiModuleProjectDirectory}${path.separator}${env.PATH}</PATH>
              <RIDGELINE_JAVA_OPTS>${test.processes}</RIDGELINE_JAVA_OPTS>
            </environmentVariables>
          </configuration>
        </plugin>
        <!-- Runs the example of an adapter. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>${exec-plugin.version}</version>
          <configuration>
            <classpathScope>test</classpathScope>
            <cleanupDaemonThreads>false</cleanupDaemonThreads>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>

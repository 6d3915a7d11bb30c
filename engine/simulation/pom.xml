<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ridgeline</groupId>
    <artifactId>ridgeline-parent</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ridgeline-simulation</artifactId>
  <name>Ridgeline :: simulation</name>

  <properties>
    <!-- These tests compute for long enough to gain from the optimizing compiler. -->
    <test.jit/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-storage-file</artifactId>
    </dependency>
    <!-- Contains SimulatedDisk. -->
    <dependency>
      <groupId>io.ridgeline</groupId>
      <artifactId>ridgeline-storage-file</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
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
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <groups>!mutants</groups>
            </configuration>
          </execution>
          <!-- Each mutant loads the engine anew, and ends before the optimizing compiler pays off. -->
          <execution>
            <id>mutants</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>mutants</groups>
              <argLine>@{argLine} ${test.jvm} -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- engine/simulation/run puts these on its class path -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>${dependency-plugin.version}</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.ridgeline</excludeGroupIds>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>ci</id>
      <properties>
        <!-- With a low priority, a test can take ten times as long. -->
        <test.timeout>45m</test.timeout>
      </properties>
    </profile>
    <!-- These tests use no real time, so in .ci/verify they get the processor time that the other modules leave idle. -->
    <profile>
      <id>low-priority</id>
      <activation>
        <property>
          <name>it.prepared</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <jvm>${maven.multiModuleProjectDirectory}/.ci/low-priority/bin/java</jvm>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

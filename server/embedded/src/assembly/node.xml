<?xml version="1.0" encoding="UTF-8"?>
<!-- The whole class path of an embedded node, which the test kit unpacks and loads apart from the application. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>node</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <files>
    <file>
      <source>${project.build.directory}/${project.build.finalName}.jar</source>
    </file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${project.build.directory}/libraries</directory>
      <outputDirectory/>
    </fileSet>
  </fileSets>
</assembly>

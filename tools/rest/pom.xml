<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mlog</groupId>
    <artifactId>mlog</artifactId>
    <version>0.3.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mlog-rest</artifactId>
  <name>mlog rest</name>
  <description>The HTTP routes that produce and consume records</description>
  <dependencies>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-model</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-services</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-console</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <!-- The routes are compared with the OpenAPI document as a tree. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-fixtures</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mlog</groupId>
    <artifactId>mlog</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mlog-client</artifactId>
  <name>mlog client</name>
  <description>Java client of the JSON RPC: producer, consumer, admin</description>
  <properties>
    <mlog.internal>false</mlog.internal>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-model</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-fixtures</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

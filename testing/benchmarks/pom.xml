<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mlog</groupId>
    <artifactId>mlog</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mlog-benchmarks</artifactId>
  <name>mlog benchmarks</name>
  <description>Repeatable comparisons, JMH and whole brokers</description>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-scale</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

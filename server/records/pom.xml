<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mlog</groupId>
    <artifactId>mlog</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mlog-records</artifactId>
  <name>mlog records</name>
  <description>The record batch format v2: view, builder, iterator, checksum, codecs</description>
  <properties>
    <!-- Published only as a dependency of mlog-protocol. -->
    <mlog.internal>false</mlog.internal>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-model</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
    </dependency>
    <dependency>
      <groupId>at.yawk.lz4</groupId>
      <artifactId>lz4-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-scale</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

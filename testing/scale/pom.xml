<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mlog</groupId>
    <artifactId>mlog</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mlog-scale</artifactId>
  <name>mlog scale</name>
  <description>The counts, durations and seeds of tests, the interface of fuzz targets, the check of generated pages, and the report of test costs; depends on no other module, so that every module can use it</description>
  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
  <!-- Test code that is built as an ordinary jar: Maven cannot resolve a test-jar when it skips the tests. -->
  <build>
    <sourceDirectory>src/testFixtures/java</sourceDirectory>
    <resources>
      <resource><directory>src/testFixtures/resources</directory></resource>
    </resources>
  </build>
</project>

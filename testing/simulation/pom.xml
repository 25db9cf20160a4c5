<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mlog</groupId>
    <artifactId>mlog</artifactId>
    <version>0.2.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mlog-simulation</artifactId>
  <name>mlog simulation</name>
  <description>A cluster of real partitions and logs on one thread, with virtual time, network, disks and clocks</description>
  <properties>
    <!-- make simulate has no limit. -->
    <test.timeoutSeconds>840</test.timeoutSeconds>
    <simulation.seeds>5000</simulation.seeds>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-model</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-records</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-services</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-partitions</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-tiering</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mlog</groupId>
      <artifactId>mlog-broker</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkedProcessTimeoutInSeconds>${test.timeoutSeconds}</forkedProcessTimeoutInSeconds>
          <systemPropertyVariables>
            <simulation.seeds>${simulation.seeds}</simulation.seeds>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- make test -->
      <id>quick</id>
      <properties><simulation.seeds>500</simulation.seeds></properties>
    </profile>
    <profile>
      <!-- make test-system -->
      <id>system</id>
      <properties>
        <skipTests>false</skipTests>
        <test>SimulationTest#freshSeedsKeepEveryPromise</test>
        <test.jvm>-Xmx1g -XX:+UseParallelGC</test.jvm>
      </properties>
    </profile>
  </profiles>
</project>

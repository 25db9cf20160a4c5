<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mlog</groupId>
    <artifactId>mlog</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mlog-bom</artifactId>
  <packaging>pom</packaging>
  <name>mlog bom</name>
  <description>The versions of mlog's published libraries</description>
  <properties>
    <mlog.internal>false</mlog.internal>
  </properties>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.mlog</groupId><artifactId>mlog-client</artifactId><version>0.4.0</version></dependency>
      <dependency><groupId>io.mlog</groupId><artifactId>mlog-model</artifactId><version>0.4.0</version></dependency>
      <dependency><groupId>io.mlog</groupId><artifactId>mlog-protocol</artifactId><version>0.4.0</version></dependency>
      <dependency><groupId>io.mlog</groupId><artifactId>mlog-records</artifactId><version>0.4.0</version></dependency>
      <dependency><groupId>io.mlog</groupId><artifactId>mlog-test</artifactId><version>0.4.0</version></dependency>
    </dependencies>
  </dependencyManagement>
  <build>
    <plugins>
      <plugin>
        <!-- This artifact contains no code, so it has no CycloneDX document. -->
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <executions><execution><id>sbom</id><phase>none</phase></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Always, since who imports this would else get the versions that our parent pins for us. -->
            <id>pom-for-others</id>
            <phase>process-resources</phase>
            <goals><goal>flatten</goal></goals>
            <configuration>
              <flattenMode>bom</flattenMode>
              <pomElements>
                <dependencyManagement>keep</dependencyManagement>
                <dependencies>remove</dependencies>
                <properties>remove</properties>
              </pomElements>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

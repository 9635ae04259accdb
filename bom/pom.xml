<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.miso</groupId>
    <artifactId>miso-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>miso-bom</artifactId>
  <packaging>pom</packaging>
  <name>MISO bill of materials</name>
  <description>One version for all artifacts of MISO, to be imported</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.miso</groupId>
        <artifactId>miso-crdt</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miso</groupId>
        <artifactId>miso-grpc-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miso</groupId>
        <artifactId>miso-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miso</groupId>
        <artifactId>miso-actors</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miso</groupId>
        <artifactId>miso-actors</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.miso</groupId>
        <artifactId>miso-sdk</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miso</groupId>
        <artifactId>miso-function-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miso</groupId>
        <artifactId>miso-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <!-- In every build: else who imports it gets what the parent manages as well. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>bom</flattenMode>
          <pomElements>
            <dependencies>remove</dependencies>
            <properties>remove</properties>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

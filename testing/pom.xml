<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.miso</groupId>
    <artifactId>miso-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>miso-testing</artifactId>
  <name>MISO for JUnit 5</name>
  <description>An extension that starts several nodes in memory for tests of functions</description>

  <dependencies>
    <dependency>
      <groupId>io.miso</groupId>
      <artifactId>miso-function-test</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- Whoever uses the extension has it, in a version of their own. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <!-- What nodes log in tests is settled there. -->
        <directory>${shared.tests}/resources</directory>
        <includes>
          <include>logback-test.xml</include>
        </includes>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.miso.testing</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

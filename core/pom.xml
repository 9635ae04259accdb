<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.miso</groupId>
    <artifactId>miso-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>miso-core</artifactId>
  <name>MISO core</name>
  <description>The rules of a node, without actors and servers: inputs and effects are values</description>

  <properties>
    <!-- No test here waits, so more processes than cores gain nothing. -->
    <test.processes>2</test.processes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.miso</groupId>
      <artifactId>miso-crdt</artifactId>
    </dependency>
    <dependency>
      <groupId>io.miso</groupId>
      <artifactId>miso-grpc-api</artifactId>
    </dependency>
    <dependency>
      <!-- Hashes of CRDT keys, under which nodes compare what they hold. -->
      <groupId>com.dynatrace.hash4j</groupId>
      <artifactId>hash4j</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <version>${jackson.version}</version>
    </dependency>
    <dependency>
      <!-- The file in which a node keeps its records; nothing else of the database H2. -->
      <groupId>com.h2database</groupId>
      <artifactId>h2-mvstore</artifactId>
      <version>${h2.mvstore.version}</version>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.miso.core</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>no-actors</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>The rules of a node depend on no actor system and no server.</message>
                  <excludes>
                    <exclude>com.typesafe.akka:*</exclude>
                    <exclude>com.lightbend.akka*:*</exclude>
                    <exclude>org.scala-lang*:*</exclude>
                    <exclude>io.grpc:grpc-core</exclude>
                    <exclude>io.grpc:grpc-netty*</exclude>
                    <exclude>io.grpc:grpc-services</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

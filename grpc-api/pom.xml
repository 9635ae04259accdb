<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.miso</groupId>
    <artifactId>miso-parent</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>miso-grpc-api</artifactId>
  <name>MISO wire contract</name>
  <description>Generated messages, grpc-java stubs and Akka gRPC services</description>

  <properties>
    <!-- All but one package is generated; what that does is tested where it is used. -->
    <jacoco.skip>true</jacoco.skip>
    <!-- Against a newer protobuf, the compiler would bind the generated code to methods that the lowest one lacks. -->
    <protobuf.version>${protobuf.lowest.version}</protobuf.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
      <exclusions>
        <!-- 2.9 MB for details of errors, which the node alone writes. -->
        <exclusion>
          <groupId>com.google.api.grpc</groupId>
          <artifactId>proto-google-common-protos</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For the Akka side of the generated code alone: a client with grpc-java stubs does not get Akka. -->
    <dependency>
      <groupId>com.lightbend.akka.grpc</groupId>
      <artifactId>akka-grpc-runtime_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-http_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-http-core_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-parsing_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-stream_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-discovery_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-actor_${scala.binary}</artifactId>
      <optional>true</optional>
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
              <Automatic-Module-Name>io.miso.grpc</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <!-- What is generated has its documentation in the contract. -->
          <sourcepath>${project.basedir}/src/main/java</sourcepath>
        </configuration>
      </plugin>
      <plugin>
        <!-- One protoc run for messages, grpc-java stubs and Akka gRPC services. The Akka gRPC Maven plugin cannot compile
             protos that import google.protobuf types with this protoc (docs/adr/0003-akka-grpc-and-its-settings.md). -->
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>5.1.14</version>
        <configuration>
          <protoc>${protobuf.lowest.version}</protoc>
          <sourceDirectories>
            <sourceDirectory>${project.basedir}/../src/main/protobuf</sourceDirectory>
          </sourceDirectories>
          <environmentVariables>
            <PATH>${java.home}/bin${path.separator}${env.PATH}</PATH>
          </environmentVariables>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId>
              <artifactId>protoc-gen-grpc-java</artifactId>
              <version>${grpc.lowest.version}</version>
              <options>@generated=omit</options>
            </plugin>
            <plugin kind="binary-maven">
              <!-- The self-executing jar: it starts the java of the path. -->
              <groupId>com.lightbend.akka.grpc</groupId>
              <artifactId>akka-grpc-codegen_2.12</artifactId>
              <version>${akka.grpc.codegen.version}</version>
              <type>jar</type>
              <classifier>assembly</classifier>
              <options>language=java,generate_client=true,generate_server=true,server_power_apis=true</options>
            </plugin>
          </plugins>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- No linting and no annotation processing of generated sources. -->
          <showWarnings>false</showWarnings>
          <failOnWarning>false</failOnWarning>
          <proc>none</proc>
          <compilerArgs combine.self="override"/>
          <annotationProcessorPaths combine.self="override"/>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

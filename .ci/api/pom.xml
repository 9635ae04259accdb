<?xml version="1.0" encoding="UTF-8"?>
<!-- Fails where a program that uses the public types of the released jars would not link or compile with those of this commit. For ./run. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.miso.ci</groupId>
  <artifactId>api</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <build>
    <directory>${jars}/report</directory>
    <plugins>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>0.27.0</version>
        <configuration>
          <oldVersions>
            <configurationFile><path>${jars}/released/crdt.jar</path></configurationFile>
            <configurationFile><path>${jars}/released/sdk.jar</path></configurationFile>
            <configurationFile><path>${jars}/released/actors.jar</path></configurationFile>
            <configurationFile><path>${jars}/released/actors-tests.jar</path></configurationFile>
          </oldVersions>
          <newVersions>
            <configurationFile><path>${jars}/this/crdt.jar</path></configurationFile>
            <configurationFile><path>${jars}/this/sdk.jar</path></configurationFile>
            <configurationFile><path>${jars}/this/actors.jar</path></configurationFile>
            <configurationFile><path>${jars}/this/actors-tests.jar</path></configurationFile>
          </newVersions>
          <parameter>
            <skipPomModules>false</skipPomModules>
            <!-- Those of Akka, gRPC and Jackson, whose versions are not compared. -->
            <ignoreMissingClasses>true</ignoreMissingClasses>
            <onlyModified>true</onlyModified>
            <excludes>
              <!-- Parts of a node, public since its other packages use them. No program is handed any. -->
              <exclude>io.miso.node.codec</exclude>
              <exclude>io.miso.node.connection</exclude>
              <exclude>io.miso.node.endpoint</exclude>
              <exclude>io.miso.node.forgotten</exclude>
              <exclude>io.miso.node.function.FunctionDiscovery</exclude>
              <exclude>io.miso.node.function.FunctionDiscovery$*</exclude>
              <exclude>io.miso.node.operation.NameFields</exclude>
              <exclude>io.miso.node.operation.NameMap</exclude>
              <exclude>io.miso.node.operation.Names</exclude>
              <exclude>io.miso.node.overlay</exclude>
              <exclude>io.miso.node.replication</exclude>
              <exclude>io.miso.node.session</exclude>
              <exclude>io.miso.node.storage.KeptNode</exclude>
              <exclude>io.miso.node.storage.StorageActor</exclude>
              <exclude>io.miso.node.storage.StorageActor$*</exclude>
              <exclude>io.miso.node.state</exclude>
              <exclude>io.miso.node.transport</exclude>
              <!-- For MISO's own tests. -->
              <exclude>io.miso.node.simulation.core</exclude>
              <exclude>io.miso.node.function.SimulatedFunctions</exclude>
              <exclude>io.miso.node.function.SimulatedFunctions$*</exclude>
              <!-- What is behind the interfaces that functions use. -->
              <exclude>io.miso.sdk.binding</exclude>
              <exclude>io.miso.sdk.remote</exclude>
              <!-- Sealed interfaces, which no program can implement. -->
              <exclude>io.miso.crdt.Crdt#deadlines()</exclude>
              <exclude>io.miso.crdt.Crdt#isEmptyWithDeadline()</exclude>
              <exclude>io.miso.crdt.Crdt#purgeDueMs(boolean)</exclude>
              <exclude>io.miso.crdt.Crdt#purged(long,boolean)</exclude>
              <exclude>io.miso.crdt.Crdt#withMetadata(io.miso.crdt.Deadlines,io.miso.crdt.WriteTimes)</exclude>
              <exclude>io.miso.crdt.Crdt#writeTimes()</exclude>
              <exclude>io.miso.node.operation.Reading#accept(io.miso.node.operation.ResultVisitor)</exclude>
              <exclude>io.miso.node.operation.StepResult#accept(io.miso.node.operation.ResultVisitor)</exclude>
            </excludes>
            <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
            <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
          </parameter>
          <skipHtmlReport>true</skipHtmlReport>
          <skipXmlReport>true</skipXmlReport>
          <skipMarkdownReport>true</skipMarkdownReport>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

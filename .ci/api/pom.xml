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
            <configurationFile><path>${jars}/released/testing.jar</path></configurationFile>
          </oldVersions>
          <newVersions>
            <configurationFile><path>${jars}/this/crdt.jar</path></configurationFile>
            <configurationFile><path>${jars}/this/sdk.jar</path></configurationFile>
            <configurationFile><path>${jars}/this/actors.jar</path></configurationFile>
            <configurationFile><path>${jars}/this/testing.jar</path></configurationFile>
          </newVersions>
          <parameter>
            <skipPomModules>false</skipPomModules>
            <!-- Those of Akka, gRPC and Jackson, whose versions are not compared. -->
            <ignoreMissingClasses>true</ignoreMissingClasses>
            <onlyModified>true</onlyModified>
            <excludes>
              <!-- Internal packages. MisoNode.databases and MisoNode.broadcasts expose some of their types, for the module redis. -->
              <exclude>io.miso.node.actor</exclude>
              <exclude>io.miso.node.codec</exclude>
              <exclude>io.miso.node.discovery</exclude>
              <exclude>io.miso.node.endpoint</exclude>
              <exclude>io.miso.node.engine</exclude>
              <exclude>io.miso.node.mdns</exclude>
              <exclude>io.miso.node.membership</exclude>
              <exclude>io.miso.node.replication</exclude>
              <exclude>io.miso.node.runtime</exclude>
              <exclude>io.miso.node.session</exclude>
              <exclude>io.miso.node.socket</exclude>
              <exclude>io.miso.node.storage.store</exclude>
              <exclude>io.miso.node.transport</exclude>
              <!-- The internal classes beside FunctionView, Disk and DiskException. -->
              <exclude>io.miso.node.function.Endings</exclude>
              <exclude>io.miso.node.function.Endings$*</exclude>
              <exclude>io.miso.node.function.FunctionDirectory</exclude>
              <exclude>io.miso.node.function.FunctionDirectory$*</exclude>
              <exclude>io.miso.node.function.FunctionRows</exclude>
              <exclude>io.miso.node.function.FunctionRows$*</exclude>
              <exclude>io.miso.node.function.FunctionScope</exclude>
              <exclude>io.miso.node.function.FunctionUse</exclude>
              <exclude>io.miso.node.function.FunctionUses</exclude>
              <exclude>io.miso.node.function.FunctionsCore</exclude>
              <exclude>io.miso.node.function.FunctionsCore$*</exclude>
              <exclude>io.miso.node.function.OwnRow</exclude>
              <exclude>io.miso.node.function.OwnRow$*</exclude>
              <exclude>io.miso.node.function.RowExchange</exclude>
              <exclude>io.miso.node.function.RowExchange$*</exclude>
              <exclude>io.miso.node.storage.Committing</exclude>
              <exclude>io.miso.node.storage.Committing$*</exclude>
              <exclude>io.miso.node.storage.DiskStore</exclude>
              <exclude>io.miso.node.storage.DiskStore$*</exclude>
              <exclude>io.miso.node.storage.Journal</exclude>
              <exclude>io.miso.node.storage.Journal$*</exclude>
              <exclude>io.miso.node.storage.JournalEntry</exclude>
              <exclude>io.miso.node.storage.JournalEntry$*</exclude>
              <exclude>io.miso.node.storage.StoredNode</exclude>
              <exclude>io.miso.node.storage.StoredNode$*</exclude>
              <exclude>io.miso.node.storage.Storage</exclude>
              <exclude>io.miso.node.storage.Storage$*</exclude>
              <exclude>io.miso.node.storage.Turns</exclude>
              <exclude>io.miso.node.storage.Turns$*</exclude>
              <!-- Crdt is sealed, so no program implements it. -->
              <exclude>io.miso.crdt.Crdt#entryCount()</exclude>
              <!-- What is behind the interfaces that functions use. -->
              <exclude>io.miso.sdk.binding</exclude>
              <exclude>io.miso.sdk.remote</exclude>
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

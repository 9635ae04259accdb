<?xml version="1.0" encoding="UTF-8"?>
<!-- Has PMD tell the cognitive complexity of the functions of AllReduce. For ../functions. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.miso.bench</groupId>
  <artifactId>complexity</artifactId>
  <version>1</version>

  <build>
    <sourceDirectory>../src/main/java/io/miso/bench/allreduce</sourceDirectory>
    <plugins>
      <plugin>
        <artifactId>maven-pmd-plugin</artifactId>
        <version>3.28.0</version>
        <configuration>
          <format>txt</format>
          <targetJdk>17</targetJdk>
          <skipPmdError>false</skipPmdError>
          <rulesets>
            <ruleset>${project.basedir}/rules.xml</ruleset>
          </rulesets>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

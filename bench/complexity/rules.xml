<?xml version="1.0" encoding="UTF-8"?>
<ruleset name="complexity" xmlns="http://pmd.sourceforge.net/ruleset/2.0.0">
  <description>Each method that has any.</description>
  <rule ref="category/java/design.xml/CognitiveComplexity">
    <properties>
      <property name="reportLevel" value="1"/>
    </properties>
  </rule>
</ruleset>

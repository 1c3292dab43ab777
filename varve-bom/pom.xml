<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.varve</groupId>
    <artifactId>varve-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>varve-bom</artifactId>
  <packaging>pom</packaging>
  <name>Varve BOM</name>
  <description>The versions of Varve's published modules, for import.</description>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.varve</groupId>
        <artifactId>varve-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.varve</groupId>
        <artifactId>varve-zstd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.varve</groupId>
        <artifactId>varve-sql</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.varve</groupId>
        <artifactId>varve-search</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.varve</groupId>
        <artifactId>varve-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.varve</groupId>
        <artifactId>varve-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.varve</groupId>
        <artifactId>varve-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>

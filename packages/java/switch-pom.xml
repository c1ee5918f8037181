<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>ottla</groupId>
  <artifactId>ottla-switch</artifactId>
  <version>0-SNAPSHOT</version>
  <name>Ottla in the place of Apache Kafka</name>
  <description>Runs Spring's embedded broker and the Kafka containers of Testcontainers on Ottla</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>
  <dependencies>
    <dependency>
      <groupId>ottla</groupId>
      <artifactId>ottla</artifactId>
      <version>0-SNAPSHOT</version>
    </dependency>
  </dependencies>
</project>

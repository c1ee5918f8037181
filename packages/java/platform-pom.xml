<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>ottla</groupId>
  <artifactId>ottla-PLATFORM</artifactId>
  <version>0-SNAPSHOT</version>
  <name>Ottla for PLATFORM</name>
  <description>The executable of Ottla, for machines without Node</description>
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

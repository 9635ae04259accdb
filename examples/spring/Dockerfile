FROM eclipse-temurin:25-jre
COPY target/visits.jar /visits.jar
USER 65532
ENTRYPOINT ["java", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-jar", "/visits.jar"]

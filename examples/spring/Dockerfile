FROM eclipse-temurin:25-jre
COPY target/visits.jar /visits.jar
USER 65532
ENTRYPOINT ["java", "-jar", "/visits.jar"]

import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;

/** The team's own substitutor, which testcontainers.properties names. */
public class Mirror extends ImageNameSubstitutor {
    @Override
    public DockerImageName apply(DockerImageName original) {
        return original.withRegistry("mirror.example");
    }

    @Override
    protected String getDescription() {
        return "mirror";
    }
}

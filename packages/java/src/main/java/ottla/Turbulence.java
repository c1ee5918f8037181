package ottla;

import com.grack.nanojson.JsonObject;
import java.util.List;

/**
 * What turbulence has done. {@code faults} has a rule for each changed request, newest first; {@link Ottla#addFault}
 * with each changes the same requests. {@code omitted} is the number of later changes that it lacks.
 */
public record Turbulence(int seed, List<FaultRule> faults, int omitted) {
    static Turbulence of(JsonObject json) {
        return new Turbulence(json.getInt("seed"), Json.list(json, "faults", FaultRule::of), json.getInt("omitted"));
    }
}

//! Whether the image fits a new server, and how many such servers the project's quotas allow.

use super::CloudError;
use super::messages::{AbsoluteLimits, Flavor, Image, VolumeLimits};

const GIB: u64 = 1 << 30;

/// One limit of a project.
pub(super) struct Quota {
    unit: &'static str,
    /// Negative: there is no limit.
    limit: i64,
    used: i64,
    per_server: i64,
}

/// Without a flavor only servers are counted.
pub(super) fn compute_quotas(limits: &AbsoluteLimits, flavor: Option<&Flavor>) -> Vec<Quota> {
    let (cores, ram) = flavor.map_or((0, 0), |flavor| (flavor.vcpus, flavor.ram));
    vec![
        Quota::new("servers", Some(limits.max_total_instances), limits.total_instances_used, 1),
        Quota::new("cores", limits.max_total_cores, limits.total_cores_used, cores),
        Quota::new("MiB of memory", limits.max_total_ram, limits.total_ram_used, ram),
    ]
}

pub(super) fn volume_quotas(limits: &VolumeLimits, volume_gib: u32) -> [Quota; 2] {
    [
        Quota::new("volumes", limits.max_total_volumes, limits.total_volumes_used, 1),
        Quota::new("GiB of volumes", limits.max_total_volume_gigabytes, limits.total_gigabytes_used, volume_gib),
    ]
}

impl Quota {
    fn new(unit: &'static str, limit: Option<i64>, used: i64, per_server: u32) -> Self {
        Self { unit, limit: limit.unwrap_or(-1), used, per_server: per_server.into() }
    }

    fn servers_left(&self) -> Option<i64> {
        self.limit.saturating_sub(self.used).checked_div(self.per_server).filter(|_| self.limit >= 0)
    }
}

/// `None`: as many as are wanted.
pub(super) fn servers_left(quotas: &[Quota]) -> Result<Option<u32>, CloudError> {
    let tightest = quotas.iter().filter_map(|quota| Some((quota.servers_left()?, quota))).min_by_key(|(left, _)| *left);
    match tightest {
        None => Ok(None),
        Some((..=0, Quota { unit, limit, used, per_server })) => Err(CloudError::Quota(format!(
            "the project uses {used} of {limit} {unit}, and a server needs {per_server}: ask the cloud's administrators for a larger \
             quota"
        ))),
        Some((left, _)) => Ok(Some(u32::try_from(left).unwrap_or(u32::MAX))),
    }
}

/// What Nova checks before it makes a server, with its default policy. `volume_gib` is 0 for the flavor's own disk.
pub(super) fn check_fit(flavor: &Flavor, image: Option<&Image>, volume_gib: u32) -> Result<(), CloudError> {
    let (disk_gib, ram) = image.map_or((0, 0), |image| {
        let bytes = image.size.max(image.virtual_size).unwrap_or(0);
        (bytes.div_ceil(GIB).max(image.min_disk.unwrap_or(0)), image.min_ram.unwrap_or(0))
    });
    let wrong = match (u64::from(volume_gib), u64::from(flavor.disk)) {
        _ if ram > flavor.ram.into() => {
            format!("it has {} MiB of memory, and the image needs {ram}: correct cloud.flavor", flavor.ram)
        }
        (0, 0) => "it has no disk, so servers have to boot from a volume: set cloud.volume_gib".to_owned(),
        (0, disk) if disk < disk_gib => {
            format!(
                "its disk has {disk} GiB, and the image needs {disk_gib}: correct cloud.flavor, or set cloud.volume_gib"
            )
        }
        (volume @ 1.., _) if volume < disk_gib => {
            format!("the volume has {volume} GiB, and the image needs {disk_gib}: raise cloud.volume_gib")
        }
        _ => return Ok(()),
    };
    Err(CloudError::Settings(wrong))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn flavor(disk: u32) -> Flavor {
        Flavor { vcpus: 4, ram: 8192, disk }
    }

    #[test]
    fn the_tightest_quota_says_how_many_servers_are_left() {
        let left = |(servers, cores, ram, volumes, gib): (i64, i64, i64, i64, i64)| {
            let compute = json!({ "maxTotalInstances": servers, "totalInstancesUsed": 1, "maxTotalCores": cores,
                "totalCoresUsed": 18, "maxTotalRAMSize": ram, "totalRAMUsed": 1024 });
            let volume = json!({ "maxTotalVolumes": volumes, "totalVolumesUsed": 2, "maxTotalVolumeGigabytes": gib,
                "totalGigabytesUsed": 50 });
            let mut quotas = compute_quotas(&serde_json::from_value(compute).expect("limits"), Some(&flavor(0)));
            quotas.extend(volume_quotas(&serde_json::from_value(volume).expect("limits"), 20));
            servers_left(&quotas).map_err(|error| error.to_string())
        };
        let limits = [
            (10, -1, -1, -1, -1),
            (10, 40, -1, -1, -1),
            (10, 40, 20_000, -1, -1),
            (-1, -1, -1, 5, 1000),
            (10, 40, -1, 5, 89),
        ];
        assert_eq!(limits.map(left), [9, 5, 2, 3, 1].map(|left| Ok(Some(left))));
        assert_eq!(left((-1, -1, -1, -1, -1)), Ok(None));
        let text = left((10, 20, -1, -1, -1)).expect_err("no room");
        assert!(text.contains("uses 18 of 20 cores, and a server needs 4"), "{text}");
    }

    #[test]
    fn a_disk_or_volume_that_is_missing_or_too_small_for_the_image_is_named() {
        let fit = |disk, volume_gib, image| {
            let image = serde_json::from_value(image).expect("an image");
            check_fit(&flavor(disk), Some(&image), volume_gib).err().map(|error| error.to_string()).unwrap_or_default()
        };
        let image = || json!({ "size": 1, "virtual_size": 3 * GIB, "min_disk": 0, "min_ram": 0 });
        assert_eq!([fit(3, 0, image()), fit(0, 3, image()), fit(1, 3, image())], [""; 3]);
        assert!(fit(0, 0, image()).contains("no disk"));
        assert!(fit(2, 0, image()).contains("its disk has 2 GiB, and the image needs 3"));
        assert!(
            fit(40, 8, json!({ "size": null, "min_disk": 10 }))
                .contains("the volume has 8 GiB, and the image needs 10")
        );
        assert!(fit(40, 0, json!({ "min_ram": 16384 })).contains("the image needs 16384"));
    }
}

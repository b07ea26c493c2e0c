//! A disk of one node: an ext4 file system in an image, which can be filled and can lose power. It needs root, and a mount
//! namespace that ends with the program.

use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use rustix::fs::{FallocateFlags, fallocate};

use super::process::run_tool;

/// A node warns, and its replay window stops growing, below 1 GiB of free space. The image is sparse.
const IMAGE_BYTES: u64 = 2 << 30;
const BLOCK_BYTES: u64 = 4096;
const FILLER: &str = "filler";

#[derive(Debug)]
pub struct Disk {
    image: PathBuf,
    mount_point: PathBuf,
}

impl Disk {
    /// Makes an empty one, and mounts it.
    pub async fn new(image: &Path, mount_point: &Path) -> Result<Self> {
        let made = File::create(image).and_then(|file| file.set_len(IMAGE_BYTES));
        made.with_context(|| image.display().to_string())?;
        let options = ["-q", "-m", "0", "-E", "nodiscard,lazy_itable_init,lazy_journal_init"].map(Path::new);
        run_tool("mkfs.ext4", &[&options[..], &[image]].concat()).await?;
        std::fs::create_dir_all(mount_point).with_context(|| mount_point.display().to_string())?;
        let disk = Self { image: image.to_owned(), mount_point: mount_point.to_owned() };
        disk.mount().await?;
        std::fs::remove_dir(mount_point.join("lost+found")).context("lost+found")?;
        Ok(disk)
    }

    /// Writes back what is cached, as the kernel does within half a minute.
    pub fn sync(&self) -> Result<()> {
        let folder = File::open(&self.mount_point).with_context(|| self.mount_point.display().to_string())?;
        Ok(rustix::fs::syncfs(folder)?)
    }

    async fn mount(&self) -> Result<()> {
        run_tool("mount", &[Path::new("-oloop,noinit_itable"), &self.image, &self.mount_point]).await
    }

    /// Nothing reaches the image any more, neither new writes nor those that wait in the page cache.
    pub async fn cut_power(&self) -> Result<()> {
        run_tool("mount", &[Path::new("-oremount,abort"), &self.mount_point]).await
    }

    /// Mounts what had reached the image. No process may have a file of it open.
    pub async fn restore_power(&self) -> Result<()> {
        run_tool("umount", &[&self.mount_point]).await?;
        self.mount().await
    }

    /// Takes every free block.
    pub fn fill(&self) -> Result<()> {
        let filler = File::create(self.mount_point.join(FILLER)).context("a file that fills the disk")?;
        let (mut length, mut more) = (0, IMAGE_BYTES);
        while more >= BLOCK_BYTES {
            match fallocate(&filler, FallocateFlags::empty(), length, more) {
                Ok(()) => length += more,
                Err(_) => more /= 2,
            }
        }
        Ok(())
    }

    /// Gives those blocks back, also for after a loss of power.
    pub fn free(&self) -> Result<()> {
        std::fs::remove_file(self.mount_point.join(FILLER)).context("the file that fills the disk")?;
        File::open(&self.mount_point).and_then(|folder| folder.sync_all()).context("the disk that was full")
    }
}

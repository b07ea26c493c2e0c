//! An issuer's logo: a PNG or JPEG file, decoded for the writers.

use message_codes::Message;
use message_codes::coded;
use zune_core::bytestream::ZCursor;
use zune_core::colorspace::ColorSpace;
use zune_core::options::DecoderOptions;
use zune_jpeg::JpegDecoder;
use zune_png::PngDecoder;

/// The longest side, in pixels. It bounds the memory that a small file can ask for.
const SIDE_MAX: usize = 2_000;
const PNG_SIGNATURE: &[u8] = b"\x89PNG\r\n\x1A\n";

/// A picture whose size is known. Its pixels are decoded only on demand.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Logo<'a> {
    pub file: &'a [u8],
    pub width: usize,
    pub height: usize,
}

fn options() -> DecoderOptions {
    let options = DecoderOptions::default().set_max_width(SIDE_MAX).set_max_height(SIDE_MAX);
    options.png_set_strip_to_8bit(true).jpeg_set_out_colorspace(ColorSpace::RGB)
}

/// Refuses a file that could not be printed.
pub fn check(file: &[u8]) -> Result<(), Message> {
    let has_end = if let Some(chunks) = file.strip_prefix(PNG_SIGNATURE) { png_end(chunks) } else { jpeg_end(file) };
    let pixels = has_end.and_then(|()| Logo::of(file)).and_then(Logo::pixels);
    pixels.map(drop).ok_or_else(|| coded!(error::LogoUnreadable { most: SIDE_MAX }))
}

/// Finds the chunk IEND. The decoders make up the pixels of a file that is cut off, so its end is looked for apart from them.
fn png_end(mut chunks: &[u8]) -> Option<()> {
    loop {
        let (length, rest) = chunks.split_first_chunk()?;
        let (kind, rest) = rest.split_first_chunk::<4>()?;
        // The data, and their checksum.
        chunks = rest.get(usize::try_from(u32::from_be_bytes(*length)).ok()?..)?.get(4..)?;
        if kind == b"IEND" {
            return Some(());
        }
    }
}

/// Finds the marker EOI. Segments are skipped whole, since one may hold a thumbnail with an end of its own (ITU-T T.81, B.1.1).
fn jpeg_end(mut rest: &[u8]) -> Option<()> {
    loop {
        rest = match rest {
            [0xFF, 0xD9, ..] => return Some(()),
            [0xFF, 0xC0..=0xCF | 0xDA..=0xFE, high, low, ..] => {
                rest.get(2 + usize::from(u16::from_be_bytes([*high, *low]))..)?
            }
            _ => rest.get(1..)?,
        };
    }
}

impl<'a> Logo<'a> {
    /// Returns `None` for a file that is empty or no picture.
    pub fn of(file: &'a [u8]) -> Option<Self> {
        let (width, height) = if file.starts_with(PNG_SIGNATURE) {
            let mut decoder = PngDecoder::new_with_options(ZCursor::new(file), options());
            decoder.decode_headers().ok().and_then(|()| decoder.dimensions())?
        } else {
            let mut decoder = JpegDecoder::new_with_options(ZCursor::new(file), options());
            decoder.decode_headers().ok().and_then(|()| decoder.dimensions())?
        };
        (width > 0 && height > 0).then_some(Self { file, width, height })
    }

    pub fn media_type(self) -> &'static str {
        if self.file.starts_with(PNG_SIGNATURE) { "image/png" } else { "image/jpeg" }
    }

    /// Returns its width and height when it is as large as fits `room`.
    pub fn size_within(self, [width, height]: [f32; 2]) -> [f32; 2] {
        let scale = (width / self.width as f32).min(height / self.height as f32);
        [self.width, self.height].map(|pixels| pixels as f32 * scale)
    }

    /// Returns red, green and blue of each pixel, row by row, as it looks on white paper.
    pub fn pixels(self) -> Option<Vec<u8>> {
        let samples = if self.file.starts_with(PNG_SIGNATURE) {
            PngDecoder::new_with_options(ZCursor::new(self.file), options()).decode_raw().ok()?
        } else {
            JpegDecoder::new_with_options(ZCursor::new(self.file), options()).decode().ok()?
        };
        let channels = Some(samples.len() / (self.width * self.height)).filter(|channels| *channels > 0)?;
        let on_white = |pixel: &[u8]| {
            let (colour, alpha) = match *pixel {
                [grey] => ([grey; 3], u8::MAX),
                [grey, alpha] => ([grey; 3], alpha),
                [red, green, blue] => ([red, green, blue], u8::MAX),
                [red, green, blue, alpha] => ([red, green, blue], alpha),
                _ => return None,
            };
            Some(colour.map(|value| u8::MAX - (u16::from(u8::MAX - value) * u16::from(alpha) / 255) as u8))
        };
        samples.chunks_exact(channels).map(on_white).collect::<Option<Vec<_>>>().map(|pixels| pixels.concat())
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use proptest::prelude::*;
    use zune_core::bit_depth::BitDepth;
    use zune_core::options::EncoderOptions;

    use super::*;

    /// A red pixel, and a transparent one.
    pub fn png() -> Vec<u8> {
        let options = EncoderOptions::new(2, 1, ColorSpace::RGBA, BitDepth::Eight);
        let mut file = Vec::new();
        zune_png::PngEncoder::new(&[255, 0, 0, 255, 0, 0, 0, 0], options).encode(&mut file).expect("two pixels");
        file
    }

    #[test]
    fn what_is_transparent_is_white_and_another_file_is_refused() {
        assert_eq!(Logo::of(&png()).and_then(Logo::pixels), Some(vec![255, 0, 0, 255, 255, 255]));
        assert_eq!(check(b"<svg/>").map_err(|refusal| refusal.code), Err("logo-unreadable".to_owned()));
    }

    #[test]
    fn a_file_that_is_cut_off_anywhere_is_refused_and_bytes_behind_its_end_do_no_harm() {
        for file in [png(), include_bytes!("../../../tests/billing/logo.jpg").to_vec()] {
            assert_eq!(check(&[&file[..], b"more"].concat()), Ok(()));
            assert_eq!((0..file.len()).find(|length| check(file.split_at(*length).0).is_ok()), None);
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_damaged_file_is_refused_or_has_all_its_pixels(at: prop::sample::Index, byte: u8) {
            let mut file = png();
            *at.get_mut(&mut file) = byte;
            if let Some((logo, pixels)) = Logo::of(&file).and_then(|logo| Some((logo, logo.pixels()?))) {
                prop_assert_eq!(pixels.len(), 3 * logo.width * logo.height);
            }
        }
    }
}
